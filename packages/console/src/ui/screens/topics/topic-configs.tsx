import type { ScreenProps } from '../../frame/screen.ts'
import { Configs } from '../configs/configs.tsx'
import { TopicPage } from './topic-page.tsx'

export function Screen({ params }: ScreenProps) {
  const topic = params['topic']!
  return (
    <TopicPage topic={topic}>
      <Configs type="topic" name={topic} />
    </TopicPage>
  )
}
