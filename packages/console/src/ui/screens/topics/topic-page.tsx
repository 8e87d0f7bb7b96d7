import type { ComponentChildren } from 'preact'
import { CopyButton } from '../../components/button.tsx'
import { Page, Tabs } from '../../components/page.tsx'
import { pathTo } from '../../frame/router.ts'

/** The heading and tabs that all screens of one topic share. */
export function TopicPage({
  topic,
  actions,
  children,
}: {
  topic: string
  actions?: ComponentChildren
  children: ComponentChildren
}) {
  const tabs = [
    { label: 'Records', to: pathTo('topics', topic) },
    { label: 'Partitions', to: pathTo('topics', topic, 'partitions') },
    { label: 'Groups', to: pathTo('topics', topic, 'groups') },
    { label: 'Configs', to: pathTo('topics', topic, 'configs') },
  ]
  return (
    <Page
      title={topic}
      parents={[{ label: 'Topics', to: '/topics' }]}
      badges={<CopyButton text={topic} label="Copy the name" />}
      actions={actions}
    >
      <Tabs label="Topic" tabs={tabs} />
      {children}
    </Page>
  )
}
