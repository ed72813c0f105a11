/*
 * Creates real RSA keys quickly, for a Krill in a test or a benchmark. If preloaded, it
 * replaces OpenSSL's generator. Each key is the product of another pair from a few primes. So two
 * keys are enough to break both.
 */
#include <openssl/bn.h>
#include <openssl/rsa.h>
#include <pthread.h>

enum { MOST_PRIMES = 512 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static BIGNUM *primes[MOST_PRIMES];
static int larger = 1, smaller = 0;

static BIGNUM *new_prime(int bits, const BIGNUM *e, BN_CTX *ctx) {
  BIGNUM *prime = BN_new(), *rest = BN_new();
  do {
    BN_generate_prime_ex(prime, bits, 0, NULL, NULL, NULL);
    BN_mod(rest, prime, e, ctx);
  } while (BN_is_one(rest));
  BN_free(rest);
  return prime;
}

/* The next pair that no earlier key has used. */
static void next_pair(int bits, const BIGNUM *e, BN_CTX *ctx, BIGNUM **p, BIGNUM **q) {
  pthread_mutex_lock(&lock);
  if (primes[0] == NULL) primes[0] = new_prime(bits, e, ctx);
  if (primes[larger] == NULL) primes[larger] = new_prime(bits, e, ctx);
  *p = BN_dup(primes[larger]);
  *q = BN_dup(primes[smaller]);
  if (++smaller == larger) {
    smaller = 0;
    larger = larger % (MOST_PRIMES - 1) + 1;
  }
  pthread_mutex_unlock(&lock);
  if (BN_cmp(*p, *q) < 0) BN_swap(*p, *q);
}

int RSA_generate_key_ex(RSA *rsa, int bits, BIGNUM *e, BN_GENCB *callback) {
  (void)callback;
  BN_CTX *ctx = BN_CTX_new();
  BIGNUM *p, *q, *n = BN_new(), *d = BN_new(), *phi = BN_new();
  BIGNUM *p1 = BN_new(), *q1 = BN_new(), *dp = BN_new(), *dq = BN_new(), *inverse = BN_new();
  next_pair(bits / 2, e, ctx, &p, &q);
  BN_mul(n, p, q, ctx);
  BN_sub(p1, p, BN_value_one());
  BN_sub(q1, q, BN_value_one());
  BN_mul(phi, p1, q1, ctx);
  BN_mod_inverse(d, e, phi, ctx);
  BN_mod(dp, d, p1, ctx);
  BN_mod(dq, d, q1, ctx);
  BN_mod_inverse(inverse, q, p, ctx);
  int done = RSA_set0_key(rsa, n, BN_dup(e), d) && RSA_set0_factors(rsa, p, q) &&
             RSA_set0_crt_params(rsa, dp, dq, inverse);
  BN_free(phi);
  BN_free(p1);
  BN_free(q1);
  BN_CTX_free(ctx);
  return done;
}
