import type { ApiVersionsResponse } from '@samsa/protocol'

/** Builds the ApiVersions response from the handler table and the finalized features. */
export interface ApiVersionsSource {
  response(version: number): ApiVersionsResponse
}
