import type { Connection } from '../../../api/cluster/types.ts'
import { CopyButton } from '../../components/button.tsx'
import { Segmented } from '../../components/fields.tsx'
import { Card, Facts, Page } from '../../components/page.tsx'
import { Loaded } from '../../components/states.tsx'
import { useQuery } from '../../frame/query.ts'
import { queryParam, setQuery } from '../../frame/router.ts'
import { clients } from './client-snippets.ts'
import './cluster.css'

export function Screen() {
  return (
    <Page
      title="Connect a client"
      parents={[{ label: 'Overview', to: '/' }]}
      description="These are the settings of the listener that the console uses. From another network, your application may need another listener."
    >
      <Loaded query={useQuery('cluster.connection', {}, { pollMs: 0 })}>
        {(connection) => <Settings {...connection} />}
      </Loaded>
    </Page>
  )
}

function Settings(connection: Connection) {
  const { brokers, usesTls, saslMechanism } = connection
  const client = clients.find(({ id }) => id === queryParam('client')) ?? clients[0]!
  const text = client
    .write(connection)
    .filter((line) => typeof line === 'string')
    .join('\n')
  const bootstrap = brokers.join(',')
  return (
    <>
      <Card isPadded>
        <Facts
          facts={[
            [
              'Bootstrap servers',
              <span key="servers" class="row">
                <code>{bootstrap}</code>
                <CopyButton text={bootstrap} label="Copy the servers" />
              </span>,
            ],
            ['Encryption', usesTls ? 'TLS' : 'None'],
            ['Login', saslMechanism === null ? 'None (no SASL)' : `SASL ${saslMechanism}`],
          ]}
        />
      </Card>
      <div class="row cluster-clients">
        <Segmented
          label="Client"
          value={client.id}
          options={clients.map(({ id, label }) => [id, label] as const)}
          onChange={(id) => setQuery({ client: id })}
        />
      </div>
      <Card
        title={client.title}
        isPadded
        actions={<CopyButton text={text} label="Copy the settings" />}
      >
        <pre>{text}</pre>
        {client.id === 'samsa' && (usesTls || saslMechanism !== null) && (
          <small>The file client.properties is the one shown under Java.</small>
        )}
        {saslMechanism !== null && (
          <small>Replace the placeholders in capitals with your credentials.</small>
        )}
        {usesTls && (
          <small>
            Add the CA's certificate if it is private, and a client certificate if the listener
            requires one.
          </small>
        )}
      </Card>
    </>
  )
}
