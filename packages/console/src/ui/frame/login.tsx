import { useEffect, useState } from 'preact/hooks'
import { Button } from '../components/button.tsx'
import { TextField } from '../components/fields.tsx'
import { Notice } from '../components/states.tsx'
import { call, hasSessionEnded, setSession } from './api.ts'
import { Logo } from './logo.tsx'
import { useAction } from './query.ts'

/** Shown in place of any page, so that the URL still leads there after the login. */
export function Login({
  acceptsPasswords,
  acceptsTokens,
  clusterName,
}: {
  acceptsPasswords: boolean
  acceptsTokens: boolean
  clusterName: string | null
}) {
  const [usesToken, setUsesToken] = useState(!acceptsPasswords)
  const [name, setName] = useState('')
  const [secret, setSecret] = useState('')
  const action = useAction()
  useEffect(() => {
    document.title = clusterName === null ? 'Log in · Samsa' : `Log in · ${clusterName} · Samsa`
    document.querySelector('input')?.focus()
  }, [usesToken])
  const submit = (event: Event): void => {
    event.preventDefault()
    const input = usesToken ? { token: secret.trim() } : { name, password: secret }
    action.run(async () => setSession(await call('session.logIn', input)))
  }
  return (
    <main class="centered">
      <form class="card login stack" onSubmit={submit}>
        <Logo />
        <div>
          <h1>Log in to {clusterName ?? 'Samsa'}</h1>
          <p class="muted">
            Use your Kafka login. The cluster's ACLs decide what you can see and change.
          </p>
        </div>
        {hasSessionEnded.value && <Notice>Your session has ended. Log in again.</Notice>}
        {!usesToken && (
          <TextField
            label="User name"
            autocomplete="username"
            isRequired
            value={name}
            onChange={setName}
          />
        )}
        <TextField
          label={usesToken ? 'OAuth token' : 'Password'}
          isSecret
          autocomplete={usesToken ? 'off' : 'current-password'}
          isRequired
          value={secret}
          onChange={setSecret}
        />
        {action.problem && <Notice tone="danger">{action.problem.message}</Notice>}
        <Button type="submit" variant="primary" isBusy={action.isBusy}>
          Log in
        </Button>
        {acceptsPasswords && acceptsTokens && (
          <Button variant="quiet" onClick={() => setUsesToken(!usesToken)}>
            {usesToken ? 'Use a password' : 'Use a token'}
          </Button>
        )}
      </form>
    </main>
  )
}
