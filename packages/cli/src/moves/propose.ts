import {
  type ClusterModel,
  describeGoal,
  type Proposal,
  ProposalError,
  type ProposalRequest,
  proposeNow,
} from '@samsa/reassignment'
import { CommandError } from '../frame/command-error.ts'

/** Runs the planner. Throws `CommandError` if the operation is invalid or a hard goal cannot be met. */
export function proposeOrThrow(model: ClusterModel, request: ProposalRequest): Proposal {
  try {
    return proposeNow(model, request)
  } catch (error) {
    if (!(error instanceof ProposalError)) throw error
    const { goal, message } = error
    const summary =
      goal === undefined
        ? ''
        : `the hard goal "${describeGoal(goal)}" cannot be met, so nothing was moved.\n`
    throw new CommandError(summary + message, { cause: error })
  }
}
