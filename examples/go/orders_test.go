package orders

import (
	"context"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestRoundTrip(t *testing.T) {
	kafka := startKafka(t, params{"topics": params{"orders": 1}, "timeoutMs": 30_000})
	client, ctx := connect(t, kafka, kgo.ConsumerGroup("billing"))

	if err := client.ProduceSync(ctx, kgo.StringRecord("from Go")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	kafka.call(t, "produce", params{"topic": "orders", "messages": []string{"from Samsa"}}, nil)

	want := []string{"from Go", "from Samsa"}
	if got := consume(ctx, t, client, len(want)); !slices.Equal(got, want) {
		t.Errorf("consumed %q, want %q", got, want)
	}
	if err := client.CommitUncommittedOffsets(ctx); err != nil {
		t.Fatal(err)
	}
	kafka.call(t, "waitForNoLag", params{"groupId": "billing"}, nil)
}

func TestFailover(t *testing.T) {
	kafka := startKafka(t, params{"brokers": 3, "topics": params{"orders": 1}, "timeoutMs": 30_000})
	client, ctx := connect(t, kafka, kgo.MetadataMinAge(100*time.Millisecond))
	var leader, successor struct{ ID int }
	kafka.call(t, "leaderOf", params{"topic": "orders"}, &leader)

	var acknowledged []string
	for n := range 100 {
		if n == 50 {
			kafka.call(t, "kill", params{"node": leader.ID}, nil)
		}
		value := strconv.Itoa(n)
		if err := client.ProduceSync(ctx, kgo.StringRecord(value)).FirstErr(); err != nil {
			t.Fatal(err)
		}
		acknowledged = append(acknowledged, value)
	}

	kafka.call(t, "leaderOf", params{"topic": "orders"}, &successor)
	if successor == leader {
		t.Errorf("node %d is still the leader", leader.ID)
	}
	// A new client must read the earlier records from the new leader too.
	reader, ctx := connect(t, kafka)
	if got := consume(ctx, t, reader, len(acknowledged)); !slices.Equal(got, acknowledged) {
		t.Errorf("consumed %q, want %q", got, acknowledged)
	}
}

// connect returns a client for the topic orders, and a context that limits how long the test waits for it.
func connect(t *testing.T, kafka *cluster, options ...kgo.Opt) (*kgo.Client, context.Context) {
	t.Helper()
	client, err := kgo.NewClient(append(options,
		kgo.SeedBrokers(kafka.Brokers...),
		kgo.DefaultProduceTopic("orders"),
		kgo.ConsumeTopics("orders"),
	)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	return client, ctx
}

func consume(ctx context.Context, t *testing.T, client *kgo.Client, count int) []string {
	t.Helper()
	var values []string
	for len(values) < count {
		fetches := client.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			t.Fatalf("consumed %d of %d records: %v", len(values), count, err)
		}
		for record := range fetches.RecordsAll() {
			values = append(values, string(record.Value))
		}
	}
	return values
}
