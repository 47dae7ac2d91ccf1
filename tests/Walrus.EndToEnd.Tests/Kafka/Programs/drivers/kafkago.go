package main

import (
	"context"
	"log"
	"time"

	"github.com/segmentio/kafka-go"
)

var kafkaGoClient = client{"github.com/segmentio/kafka-go", kafkaGoRead, kafkaGoFollow, kafkaGoOpen}

func kafkaGoConfig(servers []string, topic string) kafka.ReaderConfig {
	return kafka.ReaderConfig{
		Brokers: servers, Topic: topic, IsolationLevel: kafka.ReadCommitted, ErrorLogger: kafka.LoggerFunc(log.Printf),
	}
}

func kafkaGoRead(id string, servers []string, topic string, offset int64) {
	reader := kafka.NewReader(kafkaGoConfig(servers, topic))
	must(reader, reader.SetOffset(offset))
	kafkaGoConsume(id, reader)
}

func kafkaGoFollow(id string, servers []string, topic string) {
	config := kafkaGoConfig(servers, topic)
	config.GroupID, config.SessionTimeout, config.CommitInterval = id, session, time.Second
	kafkaGoConsume(id, kafka.NewReader(config))
}

func kafkaGoConsume(id string, reader *kafka.Reader) {
	for {
		message, err := reader.ReadMessage(context.Background())
		if err != nil {
			log.Println(id, err)
			continue
		}

		var headers []string
		for _, each := range message.Headers {
			headers = append(headers, header(each.Key, each.Value))
		}
		printRecord(id, int32(message.Partition), message.Offset, message.Time, message.Key, message.Value, headers)
	}
}

// A message cannot name its partition, so the balancer reads it from the message's WriterData.
func kafkaGoOpen(servers []string, topic string) sender {
	writer := &kafka.Writer{
		Addr: kafka.TCP(servers...), Topic: topic, RequiredAcks: kafka.RequireAll, MaxAttempts: retries,
		Async: true, BatchTimeout: 10 * time.Millisecond,
		Balancer: kafka.BalancerFunc(func(message kafka.Message, _ ...int) int { return int(message.WriterData.(int32)) }),
		Completion: func(messages []kafka.Message, err error) {
			for _, message := range messages {
				printResult(message.WriterData.(int32), message.Value, message.Offset, err)
			}
		},
	}
	return func(partition int32, value string) {
		if err := writer.WriteMessages(context.Background(), kafka.Message{Value: []byte(value), WriterData: partition}); err != nil {
			printResult(partition, []byte(value), -1, err)
		}
	}
}
