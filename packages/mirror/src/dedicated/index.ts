export { CLUSTER_ID_KEY, findConflict, remoteTopicsOf } from './conflicts.ts'
export { failOverGroups, type FailoverOutcome, inspectFlow, type InspectedFlow } from './inspect.ts'
export { type MirrorPlan, planMirror } from './plan.ts'
export { findSizeProblem, keepsNames, type PlannedFlow, sharesAddress } from './planned-flow.ts'
export {
  listFilledTopics,
  readCopiedTopics,
  readStoredFlows,
  selectTopics,
} from './stored-flows.ts'
