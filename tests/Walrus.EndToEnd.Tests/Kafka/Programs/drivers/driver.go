// The driver for sarama, franz-go and kafka-go. See README.md.
package main

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"time"
)

const (
	retries   = 1000
	session   = 10 * time.Second
	fetchWait = 500 * time.Millisecond
)

type sender func(partition int32, value string)

type client struct {
	module string
	read   func(id string, servers []string, topic string, offset int64)
	follow func(id string, servers []string, topic string)
	open   func(servers []string, topic string) sender
}

var events = log.New(os.Stdout, "", 0)

func main() {
	library := map[string]client{"sarama": saramaClient, "franz-go": franzClient, "kafka-go": kafkaGoClient}[os.Args[1]]
	build, _ := debug.ReadBuildInfo()
	for _, module := range build.Deps {
		if module.Path == library.module {
			events.Println("version", strings.TrimPrefix(module.Version, "v"))
		}
	}

	var send sender
	for commands := bufio.NewScanner(os.Stdin); commands.Scan(); {
		switch fields := strings.Split(commands.Text(), " "); fields[0] {
		case "read":
			go library.read(fields[1], strings.Split(fields[2], ","), fields[3], must(strconv.ParseInt(fields[4], 10, 64)))
		case "follow":
			go library.follow(fields[1], strings.Split(fields[2], ","), fields[3])
		case "work":
			go franzWork(fields[1], strings.Split(fields[2], ","), fields[3])
		case "open":
			send = library.open(strings.Split(fields[1], ","), fields[2])
		case "send":
			send(int32(must(strconv.Atoi(fields[1]))), fields[2])
		}
	}
}

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func printRecord(id string, partition int32, offset int64, timestamp time.Time, key, value []byte, headers []string) {
	events.Println("record", id, partition, offset, timestamp.UnixMilli(), text(key), text(value), strings.Join(headers, ","))
}

func printResult(partition int32, value []byte, offset int64, err error) {
	if err == nil {
		events.Println("acked", partition, text(value), offset)
	} else {
		events.Printf("failed %d %s %q", partition, value, err)
	}
}

func header(name string, value []byte) string { return fmt.Sprintf("%s=%s", name, text(value)) }

func text(data []byte) string {
	switch {
	case data == nil:
		return "NULL"
	case bytes.ContainsFunc(data, func(character rune) bool { return character <= ' ' }):
		return hex.EncodeToString(data)
	default:
		return string(data)
	}
}
