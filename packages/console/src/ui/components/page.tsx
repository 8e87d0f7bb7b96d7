import type { ComponentChildren } from 'preact'
import { useEffect } from 'preact/hooks'
import { access } from '../frame/api.ts'
import { hasScreen, route } from '../frame/router.ts'
import type { Tone } from './badge.tsx'
import { Icon } from './icon.tsx'
import { Link } from './link.tsx'

export interface LinkTarget {
  readonly label: string
  readonly to: string
}

interface PageProps {
  title: string
  /** The pages above this one. */
  parents?: readonly LinkTarget[]
  /** Shown beside the title. */
  badges?: ComponentChildren
  description?: ComponentChildren
  actions?: ComponentChildren
  children: ComponentChildren
}

export function Page({ title, parents, badges, description, actions, children }: PageProps) {
  useEffect(() => void (document.title = `${title} · ${access.value.clusterName} · Samsa`), [title])
  return (
    <div class="page stack">
      <div class="page-head">
        <div>
          {parents && (
            <nav class="breadcrumbs" aria-label="Breadcrumbs">
              {parents.map(({ label, to }) => (
                <Link key={to} to={to}>
                  {label} <Icon name="chevronRight" />
                </Link>
              ))}
            </nav>
          )}
          <div class="row">
            <h1>{title}</h1>
            {badges}
          </div>
          {description && <p class="muted">{description}</p>}
        </div>
        <div class="row">{actions}</div>
      </div>
      {children}
    </div>
  )
}

/** Tabs are links, so that each has a URL. */
export function Tabs({
  label,
  tabs,
}: {
  label: string
  tabs: readonly (LinkTarget & { readonly count?: number | undefined })[]
}) {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs
        .filter(({ to }) => hasScreen(to))
        .map((tab) => (
          <Link key={tab.to} to={tab.to} isCurrent={tab.to.split('?')[0] === route.value.path}>
            {tab.label} {tab.count !== undefined && <span class="badge neutral">{tab.count}</span>}
          </Link>
        ))}
    </nav>
  )
}

interface CardProps {
  title?: string
  actions?: ComponentChildren
  /** Pads the content. A table needs no padding. */
  isPadded?: boolean
  children: ComponentChildren
}

export function Card({ title, actions, isPadded = false, children }: CardProps) {
  return (
    <section class="card">
      {(title ?? actions) && (
        <div class="toolbar">
          {title && <h2>{title}</h2>}
          {actions}
        </div>
      )}
      {isPadded ? <div class="card-body stack">{children}</div> : children}
    </section>
  )
}

/** A row of `Stat`s. */
export function Stats({ children }: { children: ComponentChildren }) {
  return <dl class="stats">{children}</dl>
}

export function Stat({
  label,
  tone,
  note,
  children,
}: {
  label: string
  tone?: Tone | undefined
  note?: ComponentChildren
  children: ComponentChildren
}) {
  return (
    <div class="stat">
      <dt>{label}</dt>
      <dd class={tone}>{children}</dd>
      {note && <dd class="stat-note">{note}</dd>}
    </div>
  )
}

/** Names and values, one pair in each line. */
export function Facts({
  facts,
}: {
  facts: readonly (readonly [label: string, value: ComponentChildren])[]
}) {
  return (
    <dl class="facts">
      {facts.map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  )
}
