import { type MetricsSection, section, unlabeledSection } from '@samsa/monitor'
import type { HttpExchange } from '@samsa/service/http'
import type { RegistryApi } from './api/registry-api.ts'
import type { RegistryStore } from './store/registry-store.ts'

/** Counts HTTP requests by route and status. */
export class RequestCounts {
  readonly #counts = new Map<HttpExchange['route'], Map<number, number>>()

  count({ route, status }: HttpExchange): void {
    let byStatus = this.#counts.get(route)
    if (byStatus === undefined) this.#counts.set(route, (byStatus = new Map()))
    byStatus.set(status, (byStatus.get(status) ?? 0) + 1)
  }

  list(): readonly RequestSeries[] {
    return [...this.#counts].flatMap(([route, byStatus]) =>
      [...byStatus].map(([status, count]) => ({
        labels: [route?.method ?? '', route?.path ?? 'unknown', String(status)],
        count,
      })),
    )
  }
}

interface RequestSeries {
  readonly labels: readonly string[]
  readonly count: number
}

export interface RegistryScrape {
  readonly store: RegistryStore
  readonly api: RegistryApi
  readonly requests: RequestCounts
}

type Metric = readonly [
  name: string,
  help: string,
  read: (scrape: RegistryScrape) => number | boolean,
]

/** A name that ends in `_total` is a counter, and any other a gauge. */
const metrics: readonly Metric[] = [
  [
    'schemas',
    'Schemas with an ID, including soft-deleted ones.',
    ({ api }) => api.state.spaces.values().reduce((sum, { size }) => sum + size, 0),
  ],
  ['subjects', 'Subjects, including soft-deleted ones.', ({ api }) => api.state.subjects.size],
  [
    'writer',
    '1 if this instance is the writer.',
    ({ store }) => store.election.role.kind === 'writer',
  ],
  [
    'writer_known',
    '1 if this instance knows a writer.',
    ({ store }) => store.election.role.kind !== 'none',
  ],
  [
    'topic_damaged',
    '1 if the schemas topic has lost records while this instance ran.',
    ({ store }) => store.log.damage !== undefined,
  ],
  [
    'invalid_records_total',
    'Records of the schemas topic that are malformed or give an ID to a second schema.',
    ({ store }) => store.log.invalidRecords,
  ],
  [
    'forwarded_requests_total',
    'Requests forwarded to the writer.',
    ({ api }) => api.forwardedCount,
  ],
]

export function registrySections(): readonly MetricsSection<RegistryScrape>[] {
  return [
    unlabeledSection(
      (scrape: RegistryScrape) => scrape,
      metrics.map(([name, help, read]) => ({
        name: `samsa_registry_${name}`,
        type: name.endsWith('_total') ? 'counter' : 'gauge',
        help,
        read: (scrape) => Number(read(scrape)),
      })),
    ),
    section({
      labels: ['method', 'path', 'code'],
      rows: ({ requests }: RegistryScrape) => requests.list(),
      labelsOf: ({ labels }) => labels,
      families: [
        {
          name: 'samsa_registry_requests_total',
          type: 'counter',
          help: 'HTTP requests by route and status.',
          read: ({ count }) => count,
        },
      ],
    }),
  ]
}
