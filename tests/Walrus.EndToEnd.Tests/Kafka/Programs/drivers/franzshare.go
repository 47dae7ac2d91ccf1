package main

import (
	"context"
	"log"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

func franzWork(id string, servers []string, topic string) {
	var failed sync.Map
	onResults := func(_ *kgo.Client, results kgo.ShareAckResults) {
		for _, result := range results {
			if result.Err != nil {
				log.Println(result.Topic, result.Partition, result.Err)
				failed.Store(result.Partition, true)
			}
		}
	}

	consumer := must(kgo.NewClient(
		kgo.SeedBrokers(servers...), kgo.ShareGroup(id), kgo.ConsumeTopics(topic), kgo.FetchMaxWait(fetchWait),
		kgo.ShareAckCallback(onResults)))
	for {
		fetches := consumer.PollFetches(context.Background())
		fetches.EachError(func(topic string, partition int32, err error) { log.Println(topic, partition, err) })
		failed.Clear()
		fetches.EachRecord(func(record *kgo.Record) { record.Ack(acknowledgementOf(record)) })
		if err := consumer.FlushAcks(context.Background()); err != nil {
			log.Fatal(err)
		}

		fetches.EachRecord(func(record *kgo.Record) {
			result := "confirmed"
			if _, isFailed := failed.Load(record.Partition); isFailed {
				result = "failed"
			}
			events.Println("job", text(record.Value), record.DeliveryCount(), result)
		})
	}
}

func acknowledgementOf(record *kgo.Record) kgo.AckStatus {
	switch kind, _, _ := strings.Cut(string(record.Value), "-"); {
	case kind == "reject":
		return kgo.AckReject
	case kind == "fail", kind == "retry" && record.DeliveryCount() == 1:
		return kgo.AckRelease
	default:
		return kgo.AckAccept
	}
}
