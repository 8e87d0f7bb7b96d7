import { ErrorCode } from '@samsa/protocol'
import type { HookedRequest, Reply } from '../../testing/hooked-cluster.ts'

export interface Member {
  readonly groupId: string
  readonly memberId: string
  /** The API with which the member joined, which decides how it can be removed. */
  readonly joinApi: string
  /** The connection of the member's latest request. */
  readonly connection: HookedRequest['connection']
}

interface MemberRequest {
  readonly groupId?: string | null
  readonly memberId?: string | null
  readonly memberEpoch?: number
  readonly groupInstanceId?: string | null
  readonly instanceId?: string | null
  readonly members?: readonly { readonly memberId: string }[]
}

const FORMER_MEMBERS_MAX = 4

const joinApis = /^(JoinGroup|(Consumer|Share|Streams)GroupHeartbeat)$/

/**
 * The application's group members, as seen in its requests. A client that restarts or loses its coordinator may join
 * as a new member, and the group then waits for the old member's session to expire. This class finds the old member, so
 * that the test can expire the session at once.
 */
export class GroupMembers {
  /** By member ID, with the member that has been silent for longest first. */
  readonly #members = new Map<string, Member>()
  /** A former member may still be in its group, if its LeaveGroup failed or a new coordinator has not seen it. */
  #former: readonly Member[] = []
  readonly #replaced = new Set<string>()
  /** The size of each group before the first fault. */
  readonly #usualSizes = new Map<string, number>()

  get all(): readonly Member[] {
    return [...this.#members.values()]
  }

  recordUsualSizes(): void {
    for (const [groupId, members] of Map.groupBy(this.all, (member) => member.groupId))
      this.#usualSizes.set(groupId, members.length)
  }

  /** Records that a member has left, or that its session has expired. */
  remove(memberId: string): void {
    const member = this.#members.get(memberId)
    if (member === undefined) return
    this.#members.delete(memberId)
    this.#former = [...this.#former, member].slice(-FORMER_MEMBERS_MAX)
  }

  removeDisconnected(): readonly Member[] {
    const gone = this.all.filter(({ connection }) => !connection.isOpen)
    for (const { memberId } of gone) this.remove(memberId)
    return gone
  }

  /** Records a request. If a new member joins, returns the members that it must not wait for. */
  onRequest({ apiName, body, connection }: HookedRequest): readonly Member[] {
    const request = body as MemberRequest
    const { groupId, memberEpoch = 0 } = request
    const memberId = request.memberId ?? ''
    if (apiName === 'LeaveGroup' || memberEpoch < 0) {
      for (const leaving of [{ memberId }, ...(request.members ?? [])])
        this.remove(leaving.memberId)
      return []
    }
    const known = this.#members.get(memberId)
    if (known !== undefined) {
      this.#members.delete(memberId)
      this.#members.set(memberId, { ...known, connection })
      return []
    }
    // A member that was taken for replaced is alive, so its group has grown.
    if (this.#replaced.delete(memberId))
      this.#usualSizes.set(groupId!, this.#usualSizes.get(groupId!)! + 1)
    const isNew = apiName === 'JoinGroup' ? memberId === '' : memberEpoch === 0
    if (!joinApis.test(apiName) || !isNew) return []
    const others = this.all.filter((member) => member.groupId === groupId)
    const size = this.#usualSizes.get(groupId!) ?? Infinity
    for (const old of others.slice(0, Math.max(0, others.length + 1 - size))) {
      this.remove(old.memberId)
      this.#replaced.add(old.memberId)
    }
    this.#former = this.#former.filter((member) => member.memberId !== memberId)
    // The coordinator itself replaces a static member.
    if (request.groupInstanceId || request.instanceId) return []
    return this.#former.filter((member) => member.groupId === groupId)
  }

  onResponse({ apiName, body, connection }: HookedRequest, reply: Reply): void {
    if (typeof reply !== 'object' || !joinApis.test(apiName)) return
    const request = body as MemberRequest
    const { errorCode, memberId: assigned } = reply as {
      errorCode: number
      memberId: string | null
    }
    const memberId = assigned || request.memberId
    if (!memberId || (request.memberEpoch ?? 0) < 0) return
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID) this.remove(memberId)
    else if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.MEMBER_ID_REQUIRED)
      this.#members.set(memberId, {
        groupId: request.groupId!,
        memberId,
        joinApi: apiName,
        connection,
      })
  }
}
