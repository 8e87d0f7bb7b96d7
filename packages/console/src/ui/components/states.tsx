import type { ComponentChildren } from 'preact'
import type { Problem, ProblemKind } from '../../api/frame/types.ts'
import type { Query } from '../frame/query.ts'
import { route } from '../frame/router.ts'
import type { Tone } from './badge.tsx'
import { Button } from './button.tsx'
import { Icon, type IconName } from './icon.tsx'
import { Link } from './link.tsx'

export function Notice({ tone = 'info', children }: { tone?: Tone; children: ComponentChildren }) {
  const isAlert = tone === 'danger' || tone === 'warning'
  return (
    <div class={`notice ${tone}`} role={isAlert ? 'alert' : 'status'}>
      <Icon name={isAlert ? 'alert' : tone === 'good' ? 'check' : 'info'} />
      <div>{children}</div>
    </div>
  )
}

/** Says why there is nothing to show. The children say what to do. */
export function EmptyState({
  icon,
  title,
  children,
}: {
  icon: IconName
  title: string
  children?: ComponentChildren
}) {
  return (
    <div class="state">
      <span class="state-icon">
        <Icon name={icon} />
      </span>
      <h2>{title}</h2>
      {children}
    </div>
  )
}

const titles: Readonly<Record<ProblemKind, string>> = {
  invalid: 'The request was rejected',
  unauthenticated: 'Log in again',
  forbidden: 'Not authorized',
  readOnly: 'This console is read-only',
  notFound: 'Not found',
  conflict: 'Not possible right now',
  unavailable: 'No connection',
  internal: 'Something went wrong',
}

export function ErrorState({ problem, onRetry }: { problem: Problem; onRetry?: () => void }) {
  const [, list, name] = route.value.path.split('/')
  return (
    <div class="card failed" role="alert">
      <EmptyState
        icon={problem.kind === 'forbidden' ? 'lock' : 'alert'}
        title={titles[problem.kind]}
      >
        <p>{problem.message}</p>
        <div class="row">
          {problem.kind === 'notFound' && name !== undefined && (
            <Link class="button" to={`/${list}`}>
              All {list}
            </Link>
          )}
          {onRetry && (
            <Button icon="refresh" onClick={onRetry}>
              Retry
            </Button>
          )}
        </div>
      </EmptyState>
    </div>
  )
}

export function Loading() {
  return (
    <div class="loading" role="status" aria-label="Loading">
      <span />
      <span />
      <span />
      <span />
    </div>
  )
}

/** Shows a query's data, or its loading or error state. During an outage the last data stays, below a warning. */
export function Loaded<Data>({
  query,
  children,
}: {
  query: Query<Data>
  children: (data: Data) => ComponentChildren
}) {
  const { data, problem, refresh } = query
  if (data === undefined)
    return problem ? <ErrorState problem={problem} onRetry={refresh} /> : <Loading />
  return (
    <>
      {problem && (
        <Notice tone="warning">
          <strong>This data is out of date.</strong> {problem.message}
        </Notice>
      )}
      {children(data)}
    </>
  )
}
