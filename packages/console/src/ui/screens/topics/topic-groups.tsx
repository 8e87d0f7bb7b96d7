import type { ScreenProps } from '../../frame/screen.ts'
import { GroupList } from '../groups/group-list.tsx'
import { TopicPage } from './topic-page.tsx'

export function Screen({ params }: ScreenProps) {
  const topic = params['topic']!
  return (
    <TopicPage topic={topic}>
      <GroupList topic={topic} />
    </TopicPage>
  )
}
