// Sends records at a fixed rate with franz-go, and measures the time until a consumer has each of them.
// Arguments: BOOTSTRAP TOPIC PARTITIONS RECORDS_PER_SECOND RECORD_BYTES RECORDS.
// Prints the latencies in milliseconds, one on each line, in the order of arrival.
package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const pollTimeout = time.Minute

var origin = time.Now()

func must[Value any](value Value, err error) Value {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return value
}

func readNumber(position int) int {
	return must(strconv.Atoi(os.Args[position]))
}

// A record's value begins with the time at which it was sent.
func createRecord(partition int, bytes int) *kgo.Record {
	value := make([]byte, bytes)
	binary.BigEndian.PutUint64(value, uint64(time.Since(origin)))
	return &kgo.Record{Topic: os.Args[2], Partition: int32(partition), Value: value}
}

func receive(consumer *kgo.Client, count int) []time.Duration {
	latencies := make([]time.Duration, 0, count)
	for len(latencies) < count {
		timeout, cancel := context.WithTimeout(context.Background(), pollTimeout)
		fetches := consumer.PollFetches(timeout)
		now := time.Since(origin)
		cancel()
		for _, record := range must(fetches.Records(), fetches.Err()) {
			latencies = append(latencies, now-time.Duration(binary.BigEndian.Uint64(record.Value)))
		}
	}
	return latencies
}

func main() {
	partitions, rate, bytes, count := readNumber(3), readNumber(4), readNumber(5), readNumber(6)
	seeds := kgo.SeedBrokers(os.Args[1])
	producer := must(kgo.NewClient(seeds, kgo.ProducerLinger(0), kgo.RecordPartitioner(kgo.ManualPartitioner())))

	// The first record of each partition opens the connections, and its offset is where the consumer begins.
	offsets := map[int32]kgo.Offset{}
	for partition := range partitions {
		first := must(producer.ProduceSync(context.Background(), createRecord(partition, bytes)).First())
		offsets[first.Partition] = kgo.NewOffset().At(first.Offset)
	}
	consumer := must(kgo.NewClient(seeds, kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{os.Args[2]: offsets})))
	receive(consumer, partitions)

	// The producer does not wait for responses, so a slow broker does not lower the rate.
	go func() {
		began := time.Now()
		for index := range count {
			time.Sleep(time.Until(began.Add(time.Duration(index) * time.Second / time.Duration(rate))))
			producer.Produce(context.Background(), createRecord(index%partitions, bytes), func(record *kgo.Record, err error) {
				must(record, err)
			})
		}
	}()
	for _, latency := range receive(consumer, count) {
		fmt.Println(latency.Seconds() * 1000)
	}
}
