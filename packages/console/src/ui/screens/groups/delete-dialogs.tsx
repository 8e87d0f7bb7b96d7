import { useState } from 'preact/hooks'
import type { GroupDetails } from '../../../api/groups/types.ts'
import { samsaCommand } from '../../components/command.tsx'
import { ConfirmDialog } from '../../components/dialog.tsx'
import { Select } from '../../components/fields.tsx'
import { formatPlural } from '../../components/format.ts'
import { Notice } from '../../components/states.tsx'
import { showToast } from '../../components/toast.tsx'
import { useQuery, write } from '../../frame/query.ts'
import { navigate } from '../../frame/router.ts'
import { StopMembers } from './reset-dialog.tsx'

interface DeleteProps {
  group: GroupDetails
  onClose: () => void
}

/** Describes the deletion of a group's offsets for one topic, or for all. */
function useDeletion({ groupId, type, partitions }: GroupDetails, topic?: string) {
  const isShare = type === 'share'
  const { data, problem, isLoading } = useQuery(
    'groups.previewDelete',
    isShare && topic !== '' ? { groupId, topic } : undefined,
    { isPreview: true },
  )
  const warning = problem
    ? `A samsa/queue worker runs every retained job again. The jobs could not be counted. ${problem.message}`
    : data?.warning
  return {
    count: partitions.filter((it) => it.offset !== null && it.topic === (topic ?? it.topic)).length,
    effect: `start from ${isShare ? 'share.' : ''}auto.offset.reset, and may skip or repeat records`,
    notice: warning && <Notice tone="warning">{warning}</Notice>,
    isLoading: isShare && isLoading,
  }
}

export function DeleteGroupDialog({ group, onClose }: DeleteProps) {
  const { groupId, members } = group
  const { count, effect, notice, isLoading } = useDeletion(group)
  const submit = async (): Promise<void> => {
    await write('groups.delete', { groupId }, () => navigate('/groups'))
    showToast(`Deleted group ${groupId}`)
  }
  return (
    <ConfirmDialog
      title={`Delete group ${groupId}`}
      action="Delete the group"
      command={samsaCommand('deleteGroup', groupId)}
      destroys={`This deletes the group and its ${formatPlural(count, 'offset')} for good. Consumers that join it later ${effect}.`}
      typedName={groupId}
      isReady={members.length === 0 && !isLoading}
      onClose={onClose}
      onSubmit={submit}
    >
      {notice}
      <StopMembers group={group} />
    </ConfirmDialog>
  )
}

export function DeleteOffsetsDialog({ group, onClose }: DeleteProps) {
  const { groupId, type, members, partitions } = group
  const [topics] = useState([
    ...new Set(partitions.filter(({ offset }) => offset !== null).map((it) => it.topic)),
  ])
  const [topic, setTopic] = useState(topics[0] ?? '')
  const { count, effect, notice, isLoading } = useDeletion(group, topic)
  // Only a share group must be empty. Other groups may go on reading their other topics.
  const isInUse = members.some(
    ({ assignment }) => type === 'share' || assignment.some((it) => it.topic === topic),
  )
  const submit = async (): Promise<void> => {
    // The broker removes a group that has neither offsets nor members.
    const leave =
      topics.length === 1 && members.length === 0 ? () => navigate('/groups') : undefined
    await write('groups.deleteOffsets', { groupId, topic }, leave)
    showToast(`Deleted the offsets of ${groupId} for ${topic}`)
  }
  return (
    <ConfirmDialog
      title={`Delete offsets of ${groupId}`}
      action="Delete the offsets"
      command={samsaCommand('deleteGroup', groupId, topic)}
      destroys={`This deletes the group's ${formatPlural(count, 'offset')} for ${topic} for good. If its consumers read the topic again, they ${effect}.`}
      typedName={topic}
      isReady={count > 0 && !isInUse && !isLoading}
      onClose={onClose}
      onSubmit={submit}
    >
      <Select<string>
        label="Topic"
        value={topic}
        options={topics.map((name) => [name, name] as const)}
        hint="The topic's records and the group's other offsets stay."
        onChange={setTopic}
      />
      {notice}
      {isInUse && <StopMembers group={group} />}
    </ConfirmDialog>
  )
}
