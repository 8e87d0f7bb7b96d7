import { apis, type AnyApi } from '@samsa/protocol'

/**
 * APIs whose answers hang on more than one node and a topic can give: a transaction, a login, a group
 * of a newer protocol, a quorum that changes. Their tests tell a story of their own.
 */
const ofTheirOwn = /Txn|Transactions|^SaslAuth|Telemetry|^(Consumer|Share|Streams)Group|Share/
/**
 * Of controllers: a quorum that changes, a request in a request, and a controller that nobody can forget. Brokers take
 * AddRaftVoter and RemoveRaftVoter too, but a story has no cluster id, so it would only hear refusals that name the
 * run's own. `inputs/voter-inputs.ts` holds every version of both to Apache Kafka's codes.
 */
const ofTheQuorum = /RaftVoter|^Vote|QuorumEpoch|^FetchSnapshot|^Envelope|^ControllerRegistration/

/** What `storyOf` is told of, whether Samsa serves it yet or not. */
export const recordableApis: readonly AnyApi[] = apis.filter(
  ({ name }) => !ofTheirOwn.test(name) && !ofTheQuorum.test(name),
)
