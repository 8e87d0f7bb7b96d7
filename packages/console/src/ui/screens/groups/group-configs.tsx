import type { ScreenProps } from '../../frame/screen.ts'
import { Configs } from '../configs/configs.tsx'
import { GroupPage } from './group-page.tsx'

export function Screen({ params }: ScreenProps) {
  return (
    <GroupPage groupId={params['group']!}>
      {({ groupId, type }) => (
        <Configs type="group" name={groupId} firstPrefix={`${type.toLowerCase()}.`} />
      )}
    </GroupPage>
  )
}
