/**
 * Traces `send` and handlers, for OpenTelemetry and for the subscribers of two tracing channels.
 *
 * An OpenTelemetry SDK registers itself in a global, through which all 1.x copies of `@opentelemetry/api` in a process
 * work together, so the global's shape cannot change within 1.x. Reading it needs no dependency, and also works in a
 * bundle. It is read for every job, because an application may start its SDK after it has opened a queue.
 *
 * Spans follow https://opentelemetry.io/docs/specs/semconv/messaging/kafka/.
 */
import { tracingChannel } from 'node:diagnostics_channel'
import type * as otel from '@opentelemetry/api'
import { SAMSA_VERSION } from '@samsa/base'
import { describeThrown } from '@samsa/client/queue'
import type * as api from '../../types/queue.d.ts'

const SDK_KEY = Symbol.for('opentelemetry.js.api.1')
const SPAN_KEY = Symbol.for('OpenTelemetry Context Key SPAN')
const PRODUCER: otel.SpanKind.PRODUCER = 3
const CONSUMER: otel.SpanKind.CONSUMER = 4
const STATUS_ERROR: otel.SpanStatusCode.ERROR = 2

type Headers = Readonly<Record<string, string>>
type Handler<Data> = (job: api.Job<Data>) => unknown

/** An application registers each part separately. */
interface Sdk {
  readonly trace: otel.TracerProvider
  readonly context?: otel.ContextManager
  readonly propagation?: otel.TextMapPropagator<Headers>
}

const headerGetter: otel.TextMapGetter<Headers> = {
  keys: Object.keys,
  get: (headers, name) => headers[name],
}
const headerSetter: otel.TextMapSetter<Record<string, string>> = {
  set: (headers, name, value: unknown) => (headers[name] = String(value)),
}

export class QueueTracer {
  readonly #topic: string
  readonly #clientId: string
  readonly #sendChannel = tracingChannel('samsa:queue:send')
  readonly #processChannel = tracingChannel('samsa:queue:process')

  constructor(topic: string, clientId: string) {
    this.#topic = topic
    this.#clientId = clientId
  }

  /** Calls `send` with the given headers and those of the trace. A subscriber may add headers in `start`. */
  send(
    data: unknown,
    key: string | undefined,
    headers: Headers,
    send: (headers: Headers) => Promise<api.SentJob>,
  ): Promise<api.SentJob> {
    if (!this.#sendChannel.hasSubscribers) return this.#sendInSpan(key, headers, send)
    const message = { topic: this.#topic, data, key, headers: { ...headers } }
    const sendMessage = async () => this.#sendInSpan(key, message.headers, send)
    return this.#sendChannel.tracePromise(sendMessage, message)
  }

  /**
   * Calls `start` with a handler that traces its jobs. The worker starts outside the caller's trace, which its timers
   * and callbacks would otherwise continue for as long as it runs.
   */
  work<Data, Started>(
    group: string,
    handler: Handler<Data>,
    start: (handler: Handler<Data>) => Started,
  ): Started {
    const [topic, channel] = [this.#topic, this.#processChannel]
    const published: Handler<Data> = (job) =>
      channel.hasSubscribers
        ? channel.tracePromise(async () => handler(job), { topic, group, job })
        : handler(job)
    const traced: Handler<Data> = (job) => {
      const sdk = findSdk()
      return sdk === undefined ? published(job) : this.#processInSpan(sdk, group, job, published)
    }
    return runInContext(findSdk(), createContext(), () => start(traced))
  }

  #sendInSpan(
    key: string | undefined,
    headers: Headers,
    send: (headers: Headers) => Promise<api.SentJob>,
  ): Promise<api.SentJob> {
    const sdk = findSdk()
    if (sdk === undefined) return send(headers)
    const parent = sdk.context?.active() ?? createContext()
    const links = linkToSpanOf(extractContext(sdk, headers))
    const span = this.#startSpan(sdk, 'send', parent, links, { 'messaging.kafka.message.key': key })
    const injected = {}
    // A trace context that the caller has put into the headers, for example from an outbox table, is kept.
    if (links.length === 0)
      sdk.propagation?.inject(parent.setValue(SPAN_KEY, span), injected, headerSetter)
    return endSpanAfter(span, async () => {
      const sent = await send({ ...injected, ...headers })
      span.setAttributes(describePosition(sent))
      return sent
    })
  }

  #processInSpan<Data>(
    sdk: Sdk,
    group: string,
    job: api.Job<Data>,
    handler: Handler<Data>,
  ): Promise<unknown> {
    const parent = extractContext(sdk, job.headers)
    const span = this.#startSpan(sdk, 'process', parent, linkToSpanOf(parent), {
      ...describePosition(job),
      'messaging.consumer.group.name': group,
      'messaging.kafka.message.key': job.key ?? undefined,
      'samsa.queue.attempt': job.deliveryCount,
    })
    // A handler that hangs never returns, and only a span that has ended is exported.
    if (span.isRecording())
      job.signal.addEventListener('abort', () => endSpanWithError(span, job.signal.reason))
    const context = parent.setValue(SPAN_KEY, span)
    return endSpanAfter(span, () => runInContext(sdk, context, () => handler(job)))
  }

  #startSpan(
    sdk: Sdk,
    operation: 'send' | 'process',
    parent: otel.Context,
    links: otel.Link[],
    ofJob: otel.Attributes,
  ): otel.Span {
    const attributes = {
      'messaging.system': 'kafka',
      'messaging.operation.name': operation,
      'messaging.operation.type': operation,
      'messaging.destination.name': this.#topic,
      'messaging.client.id': this.#clientId,
      ...ofJob,
    }
    const kind = operation === 'send' ? PRODUCER : CONSUMER
    return sdk.trace
      .getTracer('samsa/queue', SAMSA_VERSION)
      .startSpan(`${operation} ${this.#topic}`, { kind, links, attributes }, parent)
  }
}

function findSdk(): Sdk | undefined {
  const registered = (globalThis as { [SDK_KEY]?: Partial<Sdk> })[SDK_KEY]
  return registered?.trace && (registered as Sdk)
}

/** Without values, this is the API's `ROOT_CONTEXT`, which the global does not have. */
function createContext(values: Readonly<Record<symbol, unknown>> = {}): otel.Context {
  return {
    getValue: (key) => values[key],
    setValue: (key, value) => createContext({ ...values, [key]: value }),
    deleteValue: (key) => createContext({ ...values, [key]: undefined }),
  }
}

/** A propagator may throw on a malformed header, which must not fail the job. */
function extractContext(sdk: Sdk, headers: Headers): otel.Context {
  const root = createContext()
  try {
    return sdk.propagation?.extract(root, headers, headerGetter) ?? root
  } catch {
    return root
  }
}

function runInContext<Result>(
  sdk: Sdk | undefined,
  context: otel.Context,
  run: () => Result,
): Result {
  return sdk?.context === undefined ? run() : sdk.context.with(context, run)
}

function linkToSpanOf(context: otel.Context): otel.Link[] {
  const span = context.getValue(SPAN_KEY) as otel.Span | undefined
  return span === undefined ? [] : [{ context: span.spanContext() }]
}

function describePosition({ id, partition, offset }: api.SentJob): otel.Attributes {
  // A delayed job has no position until it is due.
  if (offset < 0) return { 'messaging.message.id': id }
  return {
    'messaging.message.id': id,
    'messaging.destination.partition.id': String(partition),
    'messaging.kafka.offset': offset,
  }
}

async function endSpanAfter<Result>(span: otel.Span, run: () => Result): Promise<Awaited<Result>> {
  try {
    return await run()
  } catch (thrown) {
    endSpanWithError(span, thrown)
    throw thrown
  } finally {
    if (span.isRecording()) span.end()
  }
}

function endSpanWithError(span: otel.Span, thrown: unknown): void {
  if (!span.isRecording()) return
  const { code, name } = Object(thrown) as { readonly code?: unknown; readonly name?: unknown }
  const message = describeThrown(thrown)
  // A handler that postpones its job has not failed.
  if (code === 'QUEUE_RETRY_LATER') span.addEvent('retry later')
  else {
    span.recordException(thrown instanceof Error ? thrown : message)
    span.setAttribute('error.type', [code, name].find((it) => typeof it === 'string') ?? '_OTHER')
    span.setStatus({ code: STATUS_ERROR, message })
  }
  span.end()
}
