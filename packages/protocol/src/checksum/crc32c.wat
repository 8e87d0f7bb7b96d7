;; Computes CRC-32C without a CRC or carry-less multiply instruction, which WebAssembly lacks.
;; `pnpm generate` compiles it to src/generated/crc32c-module.ts; wasm-crc32c.ts calls it.
;;
;; A CRC is the remainder of the input, read as a polynomial, so adding a multiple of the CRC
;; polynomial to the input does not change it. m(x) = x^209 + x^144 + x^54 + x^39 + x^14 + 1 is such
;; a multiple, and so is m(x)^8 = m(x^8), whose terms are whole bytes apart. Adding that one clears
;; a byte by XORing it into the bytes 65, 155, 170, 195 and 209 positions later. All but the last
;; two hundred bytes are cleared this way, 16 at a time, and lookup tables finish the rest.
;;
;; Memory:      0  16 tables of 256 words; table k has the CRC of a byte followed by k zero bytes
;;          16384  the remainder of 224 bytes, and 15 spare ones
;;          17408  the inputs
(module
  (memory (export "memory") 1 1)
  (start $fillTables)

  ;; Returns the CRC of the $length bytes (at least 16) at $start, continuing from the CRC $seed.
  ;; Overwrites them, the 224 bytes before them and the 15 bytes after them.
  (func (export "crc32c") (param $start i32) (param $length i32) (param $seed i32) (result i32)
    ;; $at is the input position minus 209, because load offsets cannot be negative.
    (local $at i32) (local $end i32) (local $to i32)
    ;; The five vectors that were stored last. A load across two such recent stores would stall the CPU.
    (local $back1 v128) (local $back2 v128) (local $back3 v128) (local $back4 v128) (local $back5 v128)
    ;; Starting from a CRC state is the same as XORing it into the first four bytes.
    (i32.store (local.get $start)
      (i32.xor (i32.load (local.get $start)) (i32.xor (local.get $seed) (i32.const -1))))
    (if (i32.lt_u (local.get $length) (i32.const 320))
      (then (return (i32.xor (call $lookUp (local.get $start) (local.get $length)) (i32.const -1)))))

    ;; The first input bytes must read zeros as their predecessors.
    (local.set $at (i32.sub (local.get $start) (i32.const 224)))
    (loop $zero
      (v128.store (local.get $at) (v128.const i64x2 0 0))
      (br_if $zero (i32.lt_u (local.tee $at (i32.add (local.get $at) (i32.const 16))) (local.get $start))))

    ;; Each vector collects what the earlier ones pass on to it, so that it is stored only once.
    (local.set $at (i32.sub (local.get $start) (i32.const 209)))
    (local.set $end
      (i32.add (local.get $at) (i32.and (i32.sub (local.get $length) (i32.const 209)) (i32.const -16))))
    (loop $clear
      (v128.load offset=209 (local.get $at))
      (v128.xor (v128.load offset=0 (local.get $at)))
      (v128.xor (v128.load offset=14 (local.get $at)))
      (v128.xor (v128.load offset=39 (local.get $at)))
      (v128.xor (v128.load offset=54 (local.get $at)))
      ;; These are the bytes at offset 144.
      (v128.xor (i8x16.shuffle 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 (local.get $back5) (local.get $back4)))
      (local.set $back5 (local.get $back4))
      (local.set $back4 (local.get $back3))
      (local.set $back3 (local.get $back2))
      (local.set $back2 (local.get $back1))
      (local.set $back1)
      (v128.store offset=209 (local.get $at) (local.get $back1))
      (local.set $at (i32.add (local.get $at) (i32.const 16)))
      (br_if $clear (i32.lt_u (local.get $at) (local.get $end))))

    ;; The last bytes collect in the same way. They pass nothing on, so zeros replace them.
    (local.set $end (i32.add (i32.sub (local.get $start) (i32.const 209)) (local.get $length)))
    ;; Leading zeros do not change the state 0, and make the remainder a whole number of vectors.
    (v128.store (i32.const 16384) (v128.const i64x2 0 0))
    (local.set $to (i32.sub (i32.const 16608) (i32.sub (local.get $end) (local.get $at))))
    (loop $collect
      (v128.store (local.get $to)
        (v128.load offset=209 (local.get $at))
        (v128.xor (v128.load offset=0 (local.get $at)))
        (v128.xor (v128.load offset=14 (local.get $at)))
        (v128.xor (v128.load offset=39 (local.get $at)))
        (v128.xor (v128.load offset=54 (local.get $at)))
        (v128.xor (i8x16.shuffle 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 (local.get $back5) (local.get $back4))))
      (local.set $back5 (local.get $back4))
      (local.set $back4 (local.get $back3))
      (local.set $back3 (local.get $back2))
      (local.set $back2 (local.get $back1))
      (local.set $back1 (v128.const i64x2 0 0))
      (v128.store offset=209 (local.get $at) (local.get $back1))
      (local.set $to (i32.add (local.get $to) (i32.const 16)))
      (local.set $at (i32.add (local.get $at) (i32.const 16)))
      (br_if $collect (i32.lt_u (local.get $at) (local.get $end))))

    (i32.xor (call $lookUp (i32.const 16384) (i32.const 224)) (i32.const -1)))

  ;; Returns the CRC state after $length bytes (at least 16) at $at, starting from the state 0.
  (func $lookUp (param $at i32) (param $length i32) (result i32)
    (local $crc i32) (local $end i32)
    (local.set $end (i32.add (local.get $at) (local.get $length)))
    (loop $sixteenBytes
      (local.set $crc (i32.xor (local.get $crc) (i32.load (local.get $at))))
      ;; The bytes that do not depend on $crc come first, so that iterations overlap.
      (i32.load (i32.shl (i32.load8_u offset=15 (local.get $at)) (i32.const 2)))
      (i32.xor (i32.load offset=1024 (i32.shl (i32.load8_u offset=14 (local.get $at)) (i32.const 2))))
      (i32.xor (i32.load offset=2048 (i32.shl (i32.load8_u offset=13 (local.get $at)) (i32.const 2))))
      (i32.xor (i32.load offset=3072 (i32.shl (i32.load8_u offset=12 (local.get $at)) (i32.const 2))))
      (i32.xor (i32.load offset=4096 (i32.shl (i32.load8_u offset=11 (local.get $at)) (i32.const 2))))
      (i32.xor (i32.load offset=5120 (i32.shl (i32.load8_u offset=10 (local.get $at)) (i32.const 2))))
      (i32.xor (i32.load offset=6144 (i32.shl (i32.load8_u offset=9 (local.get $at)) (i32.const 2))))
      (i32.xor (i32.load offset=7168 (i32.shl (i32.load8_u offset=8 (local.get $at)) (i32.const 2))))
      (i32.xor (i32.load offset=8192 (i32.shl (i32.load8_u offset=7 (local.get $at)) (i32.const 2))))
      (i32.xor (i32.load offset=9216 (i32.shl (i32.load8_u offset=6 (local.get $at)) (i32.const 2))))
      (i32.xor (i32.load offset=10240 (i32.shl (i32.load8_u offset=5 (local.get $at)) (i32.const 2))))
      (i32.xor (i32.load offset=11264 (i32.shl (i32.load8_u offset=4 (local.get $at)) (i32.const 2))))
      (i32.xor (i32.load offset=12288 (i32.and (i32.shr_u (local.get $crc) (i32.const 22)) (i32.const 1020))))
      (i32.xor (i32.load offset=13312 (i32.and (i32.shr_u (local.get $crc) (i32.const 14)) (i32.const 1020))))
      (i32.xor (i32.load offset=14336 (i32.and (i32.shr_u (local.get $crc) (i32.const 6)) (i32.const 1020))))
      (i32.xor (i32.load offset=15360 (i32.and (i32.shl (local.get $crc) (i32.const 2)) (i32.const 1020))))
      (local.set $crc)
      (local.set $at (i32.add (local.get $at) (i32.const 16)))
      (br_if $sixteenBytes (i32.le_u (i32.add (local.get $at) (i32.const 16)) (local.get $end))))
    (loop $oneByte
      (if (i32.lt_u (local.get $at) (local.get $end))
        (then
          (local.set $crc (call $shiftByte (i32.xor (local.get $crc) (i32.load8_u (local.get $at)))))
          (local.set $at (i32.add (local.get $at) (i32.const 1)))
          (br $oneByte))))
    (local.get $crc))

  ;; Returns the CRC state after one more zero byte.
  (func $shiftByte (param $crc i32) (result i32)
    (i32.xor
      (i32.shr_u (local.get $crc) (i32.const 8))
      (i32.load (i32.and (i32.shl (local.get $crc) (i32.const 2)) (i32.const 1020)))))

  (func $fillTables
    (local $at i32) (local $crc i32) (local $bits i32)
    (loop $firstTable
      (local.set $crc (i32.shr_u (local.get $at) (i32.const 2)))
      (local.set $bits (i32.const 8))
      (loop $bit
        ;; 0x82f63b78 is the Castagnoli polynomial with its bits reversed.
        (local.set $crc
          (i32.xor
            (i32.shr_u (local.get $crc) (i32.const 1))
            (select (i32.const 0x82f63b78) (i32.const 0) (i32.and (local.get $crc) (i32.const 1)))))
        (br_if $bit (local.tee $bits (i32.sub (local.get $bits) (i32.const 1)))))
      (i32.store (local.get $at) (local.get $crc))
      (local.set $at (i32.add (local.get $at) (i32.const 4)))
      (br_if $firstTable (i32.lt_u (local.get $at) (i32.const 1024))))
    (loop $otherTables
      (i32.store (local.get $at) (call $shiftByte (i32.load (i32.sub (local.get $at) (i32.const 1024)))))
      (local.set $at (i32.add (local.get $at) (i32.const 4)))
      (br_if $otherTables (i32.lt_u (local.get $at) (i32.const 16384))))))
