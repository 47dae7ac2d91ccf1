package main

import (
	"context"
	"log"
	"time"

	"github.com/IBM/sarama"
)

var saramaClient = client{"github.com/IBM/sarama", saramaRead, saramaFollow, saramaOpen}

func saramaConfig() *sarama.Config {
	config := sarama.NewConfig()
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Producer.Idempotent = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Producer.Retry.Max = retries
	config.Producer.Return.Successes = true
	config.Net.MaxOpenRequests = 1 // Sarama's idempotence requires it.
	return config
}

func saramaRead(id string, servers []string, topic string, offset int64) {
	consumer := must(sarama.NewConsumer(servers, saramaConfig()))
	for message := range must(consumer.ConsumePartition(topic, 0, offset)).Messages() {
		saramaPrint(id, message)
	}
}

func saramaFollow(id string, servers []string, topic string) {
	group := must(sarama.NewConsumerGroup(servers, id, saramaConfig()))
	for {
		log.Println("the session ended:", group.Consume(context.Background(), []string{topic}, saramaMember(id)))
		time.Sleep(fetchWait)
	}
}

func saramaOpen(servers []string, topic string) sender {
	producer := must(sarama.NewAsyncProducer(servers, saramaConfig()))
	go func() {
		for {
			select {
			case sent := <-producer.Successes():
				printResult(sent.Partition, must(sent.Value.Encode()), sent.Offset, nil)
			case failure := <-producer.Errors():
				printResult(failure.Msg.Partition, must(failure.Msg.Value.Encode()), -1, failure.Err)
			}
		}
	}()
	return func(partition int32, value string) {
		producer.Input() <- &sarama.ProducerMessage{Topic: topic, Partition: partition, Value: sarama.StringEncoder(value)}
	}
}

func saramaPrint(id string, message *sarama.ConsumerMessage) {
	var headers []string
	for _, each := range message.Headers {
		headers = append(headers, header(string(each.Key), each.Value))
	}
	printRecord(id, message.Partition, message.Offset, message.Timestamp, message.Key, message.Value, headers)
}

type saramaMember string

func (saramaMember) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (saramaMember) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (id saramaMember) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		saramaPrint(string(id), message)
		session.MarkMessage(message, "")
	}
	return nil
}
