import { tracingChannel } from 'node:diagnostics_channel'
import { context, propagation, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api'
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks'
import {
  CompositePropagator,
  W3CBaggagePropagator,
  W3CTraceContextPropagator,
} from '@opentelemetry/core'
import {
  InMemorySpanExporter,
  type ReadableSpan,
  SimpleSpanProcessor,
  TracerProvider,
} from '@opentelemetry/sdk-trace'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { openQueue, RetryLaterError } from '../src/queue.ts'
import { startKafka } from '../src/testing.ts'
import type { Job } from '../types/queue.d.ts'

const kafka = await startKafka({ storage: 'memory', timeoutMs: 30_000 })
const { brokers } = kafka

afterAll(() => kafka.stop())

/** Registers the SDK until the test ends. Returns a function that lists the ended spans with a name. */
function startSdk(): (name: string) => ReadableSpan[] {
  const exporter = new InMemorySpanExporter()
  const spanProcessors = [new SimpleSpanProcessor({ exporter })]
  const propagators = [new W3CTraceContextPropagator(), new W3CBaggagePropagator()]
  trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors }))
  context.setGlobalContextManager(new AsyncLocalStorageContextManager())
  propagation.setGlobalPropagator(new CompositePropagator({ propagators }))
  onTestFinished(() => [trace, context, propagation].forEach((part) => part.disable()))
  return (name) => exporter.getFinishedSpans().filter((span) => span.name === name)
}

function inSpan<Result>(name: string, run: () => Promise<Result>): Promise<Result> {
  const baggage = propagation.createBaggage({ origin: { value: name } })
  const parent = propagation.setBaggage(context.active(), baggage)
  return trace
    .getTracer('test')
    .startActiveSpan(name, {}, parent, (span) => run().finally(() => span.end()))
}

function readActive(): { spanId: string | undefined; origin: string | undefined } {
  const origin = propagation.getActiveBaggage()?.getEntry('origin')?.value
  return { spanId: trace.getActiveSpan()?.spanContext().spanId, origin }
}

test("every attempt of a delayed job runs in a span of the sender's trace, which records its error", async () => {
  const inOnError: unknown[] = []
  const onError = () => inOnError.push(trace.getActiveSpan())
  await using queue = await openQueue({ brokers, topic: 'traced', onError })
  const listSpans = startSdk()
  const attempts = [
    () => Promise.reject(new RangeError('busy')),
    () => Promise.reject(new RetryLaterError(1)),
    () => new Promise(() => {}),
    () => {},
  ]
  const seen: object[] = []
  const handler = async ({ headers }: Job): Promise<unknown> => {
    await Promise.resolve()
    seen.push({ ...readActive(), headers })
    return attempts.shift()!()
  }
  await inSpan('request', () => queue.send(1, { key: 'k', headers: { own: '7' }, delayMs: 1 }))
  const options = { concurrency: 2, retryDelayMs: 1, timeoutMs: 20 }
  const worker = await inSpan('startup', () => queue.work(handler, options))
  await expect.poll(() => listSpans('process traced')).toHaveLength(4)
  await worker.stop({ timeoutMs: 0 })

  const [send, spans] = [listSpans('send traced')[0]!, listSpans('process traced')]
  const { traceId, spanId } = send.spanContext()
  const attributes = {
    'messaging.system': 'kafka',
    'messaging.destination.name': 'traced',
    'messaging.kafka.message.key': 'k',
    'messaging.message.id': String(send.attributes['messaging.message.id']),
  }
  const parentSpanContext = listSpans('request')[0]!.spanContext()
  expect(send).toMatchObject({ kind: SpanKind.PRODUCER, parentSpanContext, attributes })
  const headers = { own: '7', traceparent: `00-${traceId}-${spanId}-01`, baggage: 'origin=request' }
  for (const [index, span] of spans.entries()) {
    expect(seen[index]).toEqual({ spanId: span.spanContext().spanId, origin: 'request', headers })
    expect(span).toMatchObject({
      kind: SpanKind.CONSUMER,
      parentSpanContext: { traceId, spanId },
      attributes: { ...attributes, 'messaging.consumer.group.name': 'traced-workers' },
    })
  }
  expect(
    spans.map((it) => [it.status.code, it.attributes['error.type'], it.events[0]?.name]),
  ).toEqual([
    [SpanStatusCode.ERROR, 'RangeError', 'exception'],
    [SpanStatusCode.UNSET, undefined, 'retry later'],
    [SpanStatusCode.ERROR, 'QUEUE_JOB_TIMED_OUT', 'exception'],
    [SpanStatusCode.UNSET, undefined, undefined],
  ])
  expect(new Set(inOnError)).toEqual(new Set([undefined]))
})

test("a job without a valid trace context starts a trace, and the caller's own traceparent is kept", async () => {
  await using queue = await openQueue({ brokers, topic: 'mixed' })
  await queue.send('untraced')
  await queue.send('malformed', { headers: { traceparent: '00-x', baggage: 'origin=%' } })
  const listSpans = startSdk()
  const own = { traceId: 'a'.repeat(32), spanId: 'b'.repeat(16) }
  const headers = { traceparent: `00-${own.traceId}-${own.spanId}-01` }
  await inSpan('request', () => queue.send('own', { headers }))
  await expect(queue.send(undefined)).rejects.toThrow(TypeError)
  const origins: unknown[] = []
  await inSpan('startup', () => queue.work(() => origins.push(readActive().origin)))
  await expect.poll(() => listSpans('process mixed')).toHaveLength(3)

  const parents = listSpans('process mixed').flatMap((span) => span.parentSpanContext ?? [])
  expect(parents).toMatchObject([own])
  expect(origins).toEqual([undefined, undefined, undefined])
  expect(listSpans('send mixed')).toMatchObject([
    { links: [{ context: own }] },
    { status: { code: SpanStatusCode.ERROR }, attributes: { 'error.type': 'TypeError' } },
  ])
})

test('the tracing channels publish sends and attempts, and a subscriber can add headers', async () => {
  const ended: object[] = []
  const subscriber = {
    start: (message: object) => 'headers' in message && Object.assign(message.headers!, { b: '2' }),
    asyncEnd: (message: object) => ended.push(message),
    ...{ end() {}, asyncStart() {}, error() {} },
  }
  for (const name of ['samsa:queue:send', 'samsa:queue:process']) {
    const channel = tracingChannel(name)
    channel.subscribe(subscriber)
    onTestFinished(() => channel.unsubscribe(subscriber))
  }
  await using queue = await openQueue({ brokers, topic: 'published', onError() {} })
  const result = await queue.send(1, { headers: Object.freeze({ a: '1' }) })
  const error = new Error('busy')
  const handler = (): never => {
    throw error
  }
  await queue.work(handler, { group: 'g', attempts: 1 })
  await expect
    .poll(() => ended)
    .toMatchObject([
      { topic: 'published', data: 1, result },
      { topic: 'published', group: 'g', job: { headers: { a: '1', b: '2' } }, error },
    ])
})
