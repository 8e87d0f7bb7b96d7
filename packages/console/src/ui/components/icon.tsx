const circle = 'M21 12a9 9 0 1 1-18 0 9 9 0 0 1 18 0'

/** Outlines on a grid of 24 by 24. */
const paths = {
  alert: 'M12 4 2.5 20h19zM12 10v4m0 3v.01',
  arrowDown: 'M12 5v14m-5-5 5 5 5-5',
  arrowUp: 'M12 19V5m-5 5 5-5 5 5',
  brokers: 'M4 4h16v6H4zM4 14h16v6H4zM8 7h.01M8 17h.01',
  check: 'm5 12.5 4.5 4.5L19 7.5',
  chevronDown: 'm6 9 6 6 6-6',
  chevronLeft: 'm15 6-6 6 6 6',
  chevronRight: 'm9 6 6 6-6 6',
  clock: `${circle}M12 7v5l3 2`,
  close: 'M6 6l12 12M18 6 6 18',
  connectors: 'M9 3v5m6-5v5M6 8h12v4a6 6 0 0 1-12 0zM12 18v3',
  copy: 'M9 9h11v11H9zM5 15H4V4h11v1',
  download: 'M12 4v11m-4-4 4 4 4-4M5 20h14',
  edit: 'M4 20h4L20 8l-4-4L4 16zM13 7l4 4',
  gauge: 'M5 19a9 9 0 1 1 14 0M12 14l4-5',
  groups:
    'M12.5 8a3.5 3.5 0 1 1-7 0 3.5 3.5 0 0 1 7 0M3 20a6 6 0 0 1 12 0M16 5a3.5 3.5 0 0 1 0 6m2 4a6 6 0 0 1 3 5',
  info: `${circle}M12 11v5m0-8v.01`,
  lock: 'M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3',
  logOut: 'M10 4H5v16h5m5-12 4 4-4 4m4-4H9',
  menu: 'M4 7h16M4 12h16M4 17h16',
  monitor: 'M3 5h18v11H3zM9 20h6m-3-4v4',
  moon: 'M20 14.5A8.5 8.5 0 0 1 9.5 4 8.5 8.5 0 1 0 20 14.5',
  overview: 'M4 4h7v9H4zM15 4h5v5h-5zM15 13h5v7h-5zM4 17h7v3H4z',
  pause: 'M8 5v14m8-14v14',
  play: 'M7 5v14l12-7z',
  plus: 'M12 5v14M5 12h14',
  queues: 'M4 13v7h16v-7M8 16h8M8 11h8M8 6h8',
  refresh: 'M20 5v5h-5m4.5 0A8 8 0 1 0 19 16',
  schemas: 'M8 4C4 4 8 12 3 12c5 0 1 8 5 8m8-16c4 0 0 8 5 8-5 0-1 8-5 8',
  search: 'M17.5 11a6.5 6.5 0 1 1-13 0 6.5 6.5 0 0 1 13 0M16 16l4 4',
  send: 'M21 3 3 10l7 4 4 7zM10 14l5-5',
  shield: 'M12 3 4 6v6c0 4 3 7.5 8 9 5-1.5 8-5 8-9V6z',
  sun: 'M16 12a4 4 0 1 1-8 0 4 4 0 0 1 8 0M12 2v2m0 16v2M2 12h2m16 0h2M5 5l1.5 1.5m11 11L19 19M5 19l1.5-1.5m11-11L19 5',
  terminal: 'm5 7 5 5-5 5m8 0h6',
  topics: 'm12 3 9 5-9 5-9-5zM3 12l9 5 9-5M3 16l9 5 9-5',
  transactions: 'M4 8h15m-4-4 4 4-4 4M20 16H5m4-4-4 4 4 4',
  trash: 'M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13',
  user: 'M16 8a4 4 0 1 1-8 0 4 4 0 0 1 8 0M5 21a7 6 0 0 1 14 0',
}

export type IconName = keyof typeof paths

export function Icon({ name }: { name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  )
}
