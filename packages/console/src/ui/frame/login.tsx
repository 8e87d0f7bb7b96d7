import { useEffect, useState } from 'preact/hooks'
import type { SessionInfo } from '../../api/frame/types.ts'
import { Button } from '../components/button.tsx'
import { TextField } from '../components/fields.tsx'
import { Notice } from '../components/states.tsx'
import { call, hasSessionEnded, setSession } from './api.ts'
import { ClusterSwitcher, ProductionBadge } from './clusters.tsx'
import { Logo } from './logo.tsx'
import { oidcProblem, startOidc } from './oidc.ts'
import { useAction } from './query.ts'

type LoginProps = NonNullable<SessionInfo['login']>

/** Shown in place of any page, so that the URL still leads there after the login. */
export function Login({ acceptsPasswords, acceptsTokens, hasOidc, clusterName }: LoginProps) {
  const [usesToken, setUsesToken] = useState(hasOidc || !acceptsPasswords)
  const usesOidc = hasOidc && usesToken
  const [name, setName] = useState('')
  const [secret, setSecret] = useState('')
  const action = useAction()
  const problem = action.problem ?? oidcProblem.value
  useEffect(() => {
    document.title = clusterName === null ? 'Log in · Samsa' : `Log in · ${clusterName} · Samsa`
    document.querySelector<HTMLElement>('input, [type=submit]')?.focus()
  }, [usesToken])
  const submit = (event: Event): void => {
    event.preventDefault()
    oidcProblem.value = undefined
    if (usesOidc) return action.run(startOidc)
    const input = usesToken ? { token: secret.trim() } : { name, password: secret }
    action.run(async () => setSession(await call('session.logIn', input)))
  }
  return (
    <main class="centered">
      <form class="card login stack" onSubmit={submit}>
        <Logo />
        <div>
          <h1>Log in to {clusterName ?? 'Samsa'}</h1>
          <ProductionBadge />
          <p class="muted">
            Use your {usesOidc ? "organization's account" : 'Kafka login'}. The cluster's ACLs
            decide what you can see and change.
          </p>
        </div>
        <ClusterSwitcher />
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
        {!usesOidc && (
          <TextField
            label={usesToken ? 'OAuth token' : 'Password'}
            isSecret
            autocomplete={usesToken ? 'off' : 'current-password'}
            isRequired
            value={secret}
            onChange={setSecret}
          />
        )}
        {problem && <Notice tone="danger">{problem.message}</Notice>}
        <Button type="submit" variant="primary" isBusy={action.isBusy}>
          {usesOidc ? 'Log in with single sign-on' : 'Log in'}
        </Button>
        {acceptsPasswords && acceptsTokens && (
          <Button variant="quiet" onClick={() => setUsesToken(!usesToken)}>
            {usesToken ? 'Use a password' : hasOidc ? 'Use single sign-on' : 'Use a token'}
          </Button>
        )}
      </form>
    </main>
  )
}
