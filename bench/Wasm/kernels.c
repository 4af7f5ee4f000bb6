/* Twenty kernels after the ideas of public suites. Each takes a number of rounds, and returns a checksum that depends on nothing else. */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <wasm_simd128.h>

#define KERNEL(name) __attribute__((export_name(#name))) u32 name(u32 rounds)
#define VECTOR __attribute__((target("simd128")))
#define EACH(i, n) for (u32 i = 0; i < (n); i++)
#define N 65536

typedef uint32_t u32;
static uint8_t text[N + 64], out[2 * N];
static u32 words[N], table[N];
static float reals[N];
static double a[128][128], b[128][128], c[128][128];

__attribute__((noinline)) static u32 fill(void) {
    u32 x = 1;
    EACH(i, N) { x = x * 1664525 + 1013904223; words[i] = x; table[i] = 0; text[i] = "etaoin  shr12\n,e"[x >> 28]; reals[i] = x >> 29; }
    EACH(i, 128) EACH(j, 128) { a[i][j] = i ^ j; b[i][j] = (i + j) & 7; c[i][j] = 0; }
    return 0;
}

VECTOR KERNEL(dot) {
    v128_t sum = wasm_i32x4_splat(fill());
    EACH(r, rounds) EACH(i, 1024) sum = wasm_f32x4_add(sum, wasm_f32x4_mul(wasm_v128_load(reals + 4 * i), wasm_v128_load(reals + 4 * i + r)));
    return wasm_i32x4_extract_lane(sum, 0) ^ wasm_i32x4_extract_lane(sum, 3);
}

VECTOR KERNEL(shuffle) {
    v128_t x = wasm_i32x4_splat(fill());
    EACH(r, rounds) EACH(i, 1024) {
        v128_t y = wasm_v128_load(words + 4 * i);
        x = wasm_i32x4_add(wasm_i32x4_shuffle(x, y, 0, 4, 1, 5), wasm_i16x8_shuffle(x, y, 4, 12, 5, 13, 6, 14, 7, 15));
        x = wasm_i8x16_shuffle(x, x, 3, 2, 1, 0, 15, 14, 13, 12, 7, 6, 5, 4, 11, 10, 9, 8);
    }
    return wasm_i32x4_extract_lane(x, 1);
}

VECTOR KERNEL(lines) {
    u32 sum = fill();
    EACH(r, rounds) EACH(i, N / 16) sum += __builtin_popcount(wasm_i8x16_bitmask(wasm_i8x16_eq(wasm_v128_load(text + 16 * i), wasm_i8x16_splat(r))));
    return sum;
}

VECTOR KERNEL(blend) {
    fill();
    EACH(r, rounds) EACH(i, N) out[i] = (text[i] * (r & 255) + text[i + 7] * (~r & 255)) >> 8;
    return out[rounds];
}

KERNEL(gemm) {
    fill();
    EACH(r, rounds) EACH(i, 128) EACH(k, 128) EACH(j, 128) c[i][j] += a[i][k] * b[k][j];
    return c[rounds][9];
}

KERNEL(stencil) {
    fill();
    EACH(r, rounds) EACH(i, 126) EACH(j, 126) {
        double (*from)[128] = r & 1 ? b : a, (*to)[128] = r & 1 ? a : b;
        to[i + 1][j + 1] = 0.25 * (from[i][j + 1] + from[i + 2][j + 1] + from[i + 1][j] + from[i + 1][j + 2]);
    }
    return a[60][9] * 1000;
}

KERNEL(mandel) {
    u32 sum = 0;
    EACH(i, rounds) EACH(j, rounds) {
        double x = 0, y = 0, p = 2.0 * i / rounds - 1.5, q = 2.0 * j / rounds - 1;
        for (u32 k = 0; k < 50 && x * x + y * y < 4; k++, sum++) { double t = x * x - y * y + p; y = 2 * x * y + q; x = t; }
    }
    return sum;
}

KERNEL(paths) {
    fill();
    EACH(r, rounds) EACH(k, 128) EACH(i, 128) EACH(j, 128) {
        u32 way = words[128 * i + k] + words[128 * k + j], *known = &words[128 * i + j];
        *known = way < *known ? way : *known;
    }
    return words[77];
}

KERNEL(bisect) {
    u32 sum = fill();
    EACH(i, N) table[i] = i * 65521;
    EACH(r, rounds) EACH(i, N) {
        u32 low = 0, high = N;
        while (low < high) { u32 middle = (low + high) / 2; if (table[middle] < words[i] + r) low = middle + 1; else high = middle; }
        sum += low;
    }
    return sum;
}

KERNEL(hashmap) {
    u32 sum = fill();
    EACH(r, rounds) EACH(i, N / 2) {
        u32 at = words[i] * 2654435761u >> 16;
        while (table[at] && table[at] != words[i]) { at = (at + 1) % N; sum++; }
        table[at] = words[i];
    }
    return sum;
}

KERNEL(crc) {
    u32 sum = fill();
    EACH(r, rounds) EACH(i, N) sum = words[(sum ^ text[i]) & 255] ^ sum >> 8;
    return sum;
}

KERNEL(mix) {
    uint64_t sum = fill();
    EACH(r, rounds) EACH(i, N) { sum += words[i] * 0xc2b2ae3d27d4eb4full; sum = (sum << 31 | sum >> 33) * 0x9e3779b185ebca87ull; }
    return sum >> 32;
}

KERNEL(base64) {
    fill();
    EACH(r, rounds) EACH(i, N / 3) {
        u32 bits = (text[3 * i] << 16 | text[3 * i + 1] << 8 | text[3 * i + 2]) + r;
        EACH(k, 4) out[4 * i + k] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"[bits >> (18 - 6 * k) & 63];
    }
    return out[rounds];
}

KERNEL(edits) {
    fill();
    EACH(i, rounds) {
        u32 corner = table[0]++;
        EACH(j, 1000) {
            u32 best = corner + (text[i] != text[5000 + j]), side = (table[j] < table[j + 1] ? table[j] : table[j + 1]) + 1;
            corner = table[j + 1];
            table[j + 1] = side < best ? side : best;
        }
    }
    return table[1000];
}

KERNEL(search) {
    u32 sum = fill();
    EACH(r, rounds) for (char *at = (char *)text; (at = strstr(at, r & 1 ? "e te" : "the one")); at++) sum++;
    return sum;
}

KERNEL(machine) {
    u32 stack[16] = {1}, top = fill();
    EACH(r, rounds) EACH(at, 200) {
        u32 *x = &stack[top % 16];
        switch (words[at] >> 29) {
        case 0: stack[++top % 16] = r; break;
        case 1: stack[--top % 16] += *x; break;
        case 2: *x *= 31; break;
        case 3: table[at] = *x; break;
        case 4: *x ^= table[at / 2]; break;
        case 5: at += r >> 8 & 1; break;
        default: *x -= at;
        }
    }
    return stack[top % 16];
}

KERNEL(lz) {
    u32 size = fill();
    EACH(r, rounds) for (u32 i = size = 0, length, word; i < N - 64; i += length < 4 ? 1 : length) {
        memcpy(&word, text + i, 4);
        u32 *seen = &table[word * 2654435761u >> 18];
        for (length = 0; *seen < i && length < 60 && text[*seen + length] == text[i + length];) length++;
        out[size++] = length < 4 ? text[i] : 128 + length;
        *seen = i;
    }
    return size + out[rounds];
}

KERNEL(bits) {
    u32 size = fill(), held = 0, count = 0;
    EACH(r, rounds) EACH(i, N) {
        u32 length = 1 + (words[text[i]] >> 29);
        held = held << length | (text[i] & ((1 << length) - 1));
        if ((count += length) >= 8) out[size++ % N] = held >> (count -= 8);
    }
    return size + out[rounds];
}

static u32 place(u32 all, u32 taken, u32 left, u32 right) {
    u32 sum = taken == all;
    for (u32 open = all & ~(taken | left | right), bit; (bit = open & -open); open ^= bit) sum += place(all, taken | bit, (left | bit) << 1, (right | bit) >> 1);
    return sum;
}

KERNEL(queens) { return place((1u << rounds) - 1, 0, 0, 0); }

KERNEL(heap) {
    u32 sum = fill();
    void **held = (void **)table;
    EACH(r, rounds) EACH(i, N) { void **slot = &held[words[i] >> 22]; free(*slot); sum += !!(*slot = malloc(8 + (words[i] >> 8 & 255))); }
    EACH(i, 1024) free(held[i]);
    return sum;
}
