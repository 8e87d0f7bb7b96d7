export function Logo() {
  return (
    <svg class="logo" viewBox="0 0 32 32" aria-hidden="true">
      <rect width="32" height="32" rx="8" fill="#0b7a66" />
      <path
        fill="#fff"
        d="M12 10.5a4 4 0 0 1 8 0zM15.2 12v14C11.5 25.6 9 22.5 9 18c0-2.5.8-4.6 2-6zM16.8 12v14c3.7-.4 6.2-3.5 6.2-8 0-2.5-.8-4.6-2-6z"
      />
      <path
        stroke="#fff"
        stroke-width="1.5"
        stroke-linecap="round"
        d="M13.5 7.5 11.5 5m7 2.5 2-2.5M9.5 15l-3-2m16 2 3-2M9 19H5.5M23 19h3.5M10.5 22.5l-3 2.5m14-2.5 3 2.5"
      />
    </svg>
  )
}
