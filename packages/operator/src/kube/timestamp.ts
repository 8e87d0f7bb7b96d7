/** Parses a time that the API server wrote, such as `2026-11-25T09:30:00Z`, without using `Date`. NaN if it is none. */
export function parseTimestampMs(text: string): number {
  const numbers = text.split(/[-T:Z]/).map(Number)
  const [year = NaN, month = NaN, day = NaN, hours = NaN, minutes = NaN, seconds = NaN] = numbers
  // Years start in March here, so that the leap day comes last.
  const years = month > 2 ? year : year - 1
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400)
  const dayOfYear = Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1
  const daysSince1970 = years * 365 + leapDays + dayOfYear - 719_468
  return (((daysSince1970 * 24 + hours) * 60 + minutes) * 60 + seconds) * 1000
}
