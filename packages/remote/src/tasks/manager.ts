import type { RemoteLogHost, RemoteLogManager } from './types.ts'

/** Starts tiered storage on a broker. Returns at once. Throws REMOTE_STORE_CONFIG for an invalid `rlmm.config.*` key. */
export declare function startRemoteLogManager(host: RemoteLogHost): RemoteLogManager
