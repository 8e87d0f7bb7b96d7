// To come from here: readMirrorStatus(flow, filters: StatusFilters): Promise<MirrorStatus>
// and failOverGroup(flow, groupId, options: FailoverOptions): Promise<FailoverResult>.
export type * from './types.ts'
