import {
  type ApiVersionsResponse,
  apiVersionsResponse,
  type ApiVersionsResponseApiKey,
} from '@samsa/protocol'
import type { HandlerTable } from './handler-table.ts'

/** Builds the ApiVersions response from the handler table and the finalized features. */
export interface ApiVersionsSource {
  response(version: number): ApiVersionsResponse
}

/** A feature and the range of levels that this build supports (KIP-584). */
export interface SupportedFeature {
  readonly name: string
  readonly min: number
  readonly max: number
}

/** The cluster's finalized feature levels. */
export interface FinalizedFeatures {
  /** The finalized features epoch. It is the metadata log offset, so it increases with every change. */
  readonly epoch: number
  readonly levels: ReadonlyMap<string, number>
}

/** Builds ApiVersions responses from a listener's request handlers and the currently finalized features. */
export class TableApiVersions implements ApiVersionsSource {
  readonly #keys: readonly ApiVersionsResponseApiKey[]
  readonly #supported: readonly SupportedFeature[]
  readonly #finalizedNow: () => FinalizedFeatures

  constructor(
    table: Pick<HandlerTable<never>, 'handlers'>,
    supported: readonly SupportedFeature[],
    finalizedNow: () => FinalizedFeatures,
  ) {
    this.#keys = table.handlers.map((handler) => {
      const [minVersion, maxVersion] = handler.advertised ?? handler.versions
      return { apiKey: handler.api.key, minVersion, maxVersion, unknownTaggedFields: null }
    })
    this.#supported = supported
    this.#finalizedNow = finalizedNow
  }

  response(version: number): ApiVersionsResponse {
    const { epoch, levels } = this.#finalizedNow()
    // Clients before v4 reject a feature range that starts at 0 (KAFKA-17011).
    const supported = this.#supported.filter((feature) => version >= 4 || feature.min > 0)
    return apiVersionsResponse({
      apiKeys: [...this.#keys],
      supportedFeatures: supported.map(({ name, min, max }) => ({
        name,
        minVersion: min,
        maxVersion: max,
        unknownTaggedFields: null,
      })),
      finalizedFeaturesEpoch: epoch,
      finalizedFeatures: [...levels]
        .filter(([, level]) => level > 0)
        .map(([name, level]) => ({
          name,
          maxVersionLevel: level,
          minVersionLevel: level,
          unknownTaggedFields: null,
        })),
    })
  }
}
