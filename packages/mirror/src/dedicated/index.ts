export { failOverGroups, type FailoverOutcome, inspectFlow, type InspectedFlow } from './inspect.ts'
export { type MirrorPlan, planMirror } from './plan.ts'
export { findSizeProblem, keepsNames, type PlannedFlow, sharesAddress } from './planned-flow.ts'
export { readStoredFlows, selectTopics } from './stored-flows.ts'
