// Pipelines on franz-go that copy orders to invoices. Usage: billing parallel|transactions faulty|corrected
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	programs := map[string]func(stopping context.Context){
		"parallel faulty":        commitEachRecord,
		"parallel corrected":     commitEachBatch,
		"transactions faulty":    commitBesideTransaction,
		"transactions corrected": commitInTransaction,
	}
	stopping, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	programs[strings.Join(os.Args[1:], " ")](stopping)
}

// Work that has begun is finished even after SIGTERM.
var background = context.Background()

func options(more ...kgo.Opt) []kgo.Opt {
	return append(more,
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelWarn, nil)),
		// Short intervals only make the seeds quicker.
		kgo.FetchMaxWait(200*time.Millisecond),
		kgo.HeartbeatInterval(300*time.Millisecond),
		kgo.MetadataMinAge(100*time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 100 * time.Millisecond }),
	)
}

// Exits after an error. The next process continues from the committed offsets.
func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Passes the records of each poll to handle. The client itself recovers from the errors of a poll.
func consume(stopping context.Context, client *kgo.Client, handle func([]*kgo.Record)) {
	defer client.Close()
	for stopping.Err() == nil {
		fetches := client.PollFetches(stopping)
		fetches.EachError(func(_ string, _ int32, err error) { log.Print(err) })
		if orders := fetches.Records(); len(orders) > 0 {
			handle(orders)
		}
	}
}

func invoiceFor(order *kgo.Record) *kgo.Record {
	return &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value}
}

// Stands for a call to another system, whose duration differs from record to record.
func work(client *kgo.Client, order *kgo.Record) {
	if order.Offset%2 == 0 {
		time.Sleep(30 * time.Millisecond)
	}
	check(client.ProduceSync(background, invoiceFor(order)).FirstErr())
}

// A failed commit only repeats records.
func commit(client *kgo.Client, orders ...*kgo.Record) {
	if err := client.CommitRecords(background, orders...); err != nil {
		log.Print(err)
	}
}

// The bug: the commit of a quick record also covers the slower records before it.
func commitEachRecord(stopping context.Context) {
	client, err := kgo.NewClient(options()...)
	check(err)
	consume(stopping, client, func(orders []*kgo.Record) {
		var workers sync.WaitGroup
		for _, order := range orders {
			workers.Go(func() {
				work(client, order)
				commit(client, order)
			})
		}
		workers.Wait()
	})
}

func commitEachBatch(stopping context.Context) {
	client, err := kgo.NewClient(options()...)
	check(err)
	consume(stopping, client, func(orders []*kgo.Record) {
		var workers sync.WaitGroup
		for _, order := range orders {
			workers.Go(func() { work(client, order) })
		}
		workers.Wait()
		commit(client, orders...)
	})
}

func transactionOptions() []kgo.Opt {
	return options(
		kgo.TransactionalID("billing-"+os.Getenv("SAMSA_INSTANCE")),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
	)
}

func produceAll(client *kgo.Client, orders []*kgo.Record) error {
	var invoices []*kgo.Record
	for _, order := range orders {
		invoices = append(invoices, invoiceFor(order))
	}
	return client.ProduceSync(background, invoices...).FirstErr()
}

// The bug: CommitRecords is not a part of the transaction, even if it is called before the transaction's end.
func commitBesideTransaction(stopping context.Context) {
	client, err := kgo.NewClient(transactionOptions()...)
	check(err)
	consume(stopping, client, func(orders []*kgo.Record) {
		check(client.BeginTransaction())
		check(produceAll(client, orders))
		check(client.CommitRecords(background, orders...))
		check(client.EndTransaction(background, kgo.TryCommit))
	})
}

func commitInTransaction(stopping context.Context) {
	session, err := kgo.NewGroupTransactSession(transactionOptions()...)
	check(err)
	client := session.Client()
	// This ends the previous process's transaction, whose offsets the group would otherwise wait for.
	_, _, err = client.ProducerID(background)
	check(err)
	consume(stopping, client, func(orders []*kgo.Record) {
		check(session.Begin())
		isProduced := produceAll(client, orders) == nil
		// After an abort, the session returns to the committed offsets.
		_, err := session.End(background, kgo.TransactionEndTry(isProduced))
		check(err)
	})
}
