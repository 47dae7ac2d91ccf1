package main

import (
	"context"
	"log"

	"github.com/twmb/franz-go/pkg/kgo"
)

var franzClient = client{"github.com/twmb/franz-go", franzRead, franzFollow, franzOpen}

func franzRead(id string, servers []string, topic string, offset int64) {
	franzConsume(id, servers, kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: {0: kgo.NewOffset().At(offset)}}))
}

func franzFollow(id string, servers []string, topic string) {
	franzConsume(id, servers, kgo.ConsumerGroup(id), kgo.ConsumeTopics(topic), kgo.SessionTimeout(session))
}

func franzConsume(id string, servers []string, options ...kgo.Opt) {
	options = append(options, kgo.SeedBrokers(servers...), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.FetchMaxWait(fetchWait))
	consumer := must(kgo.NewClient(options...))
	for {
		fetches := consumer.PollFetches(context.Background())
		fetches.EachError(func(topic string, partition int32, err error) { log.Println(topic, partition, err) })
		for _, record := range fetches.Records() {
			var headers []string
			for _, each := range record.Headers {
				headers = append(headers, header(each.Key, each.Value))
			}
			printRecord(id, record.Partition, record.Offset, record.Timestamp, record.Key, record.Value, headers)
		}
	}
}

func franzOpen(servers []string, topic string) sender {
	producer := must(kgo.NewClient(kgo.SeedBrokers(servers...), kgo.RecordPartitioner(kgo.ManualPartitioner())))
	return func(partition int32, value string) {
		record := &kgo.Record{Topic: topic, Partition: partition, Value: []byte(value)}
		producer.Produce(context.Background(), record, func(sent *kgo.Record, err error) {
			printResult(partition, sent.Value, sent.Offset, err)
		})
	}
}
