/*
 * The hash puzzle of the scheduler: the smallest counter from 1 on for which the SHA-256 of the input and the counter, both in decimal,
 * starts with `difficulty` hex zeros.
 *
 *     ww run --invoke run hash.wasm 0 3
 */
#include <stdint.h>

static uint32_t rounds[64], initial[8];

/* The constants are the first 32 bits of the fractions of the roots of primes (FIPS 180-4, sections 4.2.2 and 5.3.3). */
static uint32_t root_fraction(int prime, int degree) {
    double root = 2;
    for (int i = 0; i < 40; i++) root = ((degree - 1) * root + prime / (degree == 2 ? root : root * root)) / degree;
    return (uint32_t)(uint64_t)(root * 4294967296.0);
}

int main(void) {
    for (int number = 2, count = 0; count < 64; number++) {
        int divisor = 2;
        while (number % divisor) divisor++;
        if (divisor < number) continue;
        if (count < 8) initial[count] = root_fraction(number, 2);
        rounds[count++] = root_fraction(number, 3);
    }
}

static uint32_t rotate(uint32_t word, int bits) { return word >> bits | word << (32 - bits); }

static int add_byte(uint32_t *words, int length, uint32_t byte) {
    words[length / 4] |= byte << (24 - length % 4 * 8);
    return length + 1;
}

static int add_number(uint32_t *words, int length, uint32_t number) {
    return add_byte(words, number < 10 ? length : add_number(words, length, number / 10), '0' + number % 10);
}

/* The first 64 bits of the hash. Two numbers always fit one block. */
static uint64_t hash(uint32_t input, uint32_t counter) {
    uint32_t w[64] = {0};
    int length = add_number(w, add_number(w, 0, input), counter);
    add_byte(w, length, 0x80);
    w[15] = 8 * length;
    uint32_t a = initial[0], b = initial[1], c = initial[2], d = initial[3], e = initial[4], f = initial[5], g = initial[6], h = initial[7];
    for (int i = 0; i < 64; i++) {
        if (i >= 16) {
            uint32_t x = w[i - 15], y = w[i - 2];
            w[i] = w[i - 16] + (rotate(x, 7) ^ rotate(x, 18) ^ x >> 3) + w[i - 7] + (rotate(y, 17) ^ rotate(y, 19) ^ y >> 10);
        }
        uint32_t one = h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g)) + rounds[i] + w[i];
        uint32_t two = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
        h = g, g = f, f = e, e = d + one, d = c, c = b, b = a, a = one + two;
    }
    return (uint64_t)(a + initial[0]) << 32 | (b + initial[1]);
}

/* Returns 0 if no counter of 32 bits solves the puzzle. */
__attribute__((export_name("run"))) uint32_t run(uint32_t input, uint32_t difficulty) {
    uint32_t counter = 1;
    while (counter && (uint32_t)__builtin_clzll(hash(input, counter) | 1) / 4 < difficulty) counter++;
    return counter;
}
