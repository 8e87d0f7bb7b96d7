import type { ComponentChildren } from 'preact'

export type Tone = 'neutral' | 'good' | 'info' | 'warning' | 'danger'

interface BadgeProps {
  tone?: Tone
  /** Marks a state, such as Stable, as opposed to a property. */
  hasDot?: boolean
  title?: string
  children: ComponentChildren
}

export function Badge({ tone = 'neutral', hasDot = false, title, children }: BadgeProps) {
  return (
    <span class={`badge ${tone}${hasDot ? ' dot' : ''}`} title={title}>
      {children}
    </span>
  )
}
