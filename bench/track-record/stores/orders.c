/*
 * A client of an embedded store, which -DSQLITE, -DLMDB or -DROCKSDB selects. An order is a pair of records that are
 * committed together. Their size is random, so each seed writes other pages.
 *
 *   orders add     commits the next order, and prints its number
 *   orders verify  reads such numbers, and fails if one of them is missing or any order is incomplete
 *
 * UNSAFE=1 turns the store's syncs off.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#define MAX_SIZE 6000
#define REQUIRE(condition) ((condition) ? (void)0 : (printf("failed: %s\n", #condition), exit(1)))

#if defined(SQLITE)
#include <sqlite3.h>
static sqlite3 *db;

static void run(const char *sql) { REQUIRE(sqlite3_exec(db, sql, NULL, NULL, NULL) == SQLITE_OK); }
static sqlite3_stmt *prepare(const char *sql, const char *key) {
  sqlite3_stmt *statement;
  REQUIRE(sqlite3_prepare_v2(db, sql, -1, &statement, NULL) == SQLITE_OK);
  if (key) sqlite3_bind_text(statement, 1, key, -1, SQLITE_TRANSIENT);
  return statement;
}
static void open_store(int is_unsafe) {
  REQUIRE(sqlite3_open("store", &db) == SQLITE_OK);
  run(getenv("PRAGMAS"));
  if (is_unsafe) run("pragma synchronous=OFF");
  run("create table if not exists records(key primary key, value)");
  sqlite3_stmt *check = prepare("pragma integrity_check", NULL);
  REQUIRE(sqlite3_step(check) == SQLITE_ROW && !strcmp((const char *)sqlite3_column_text(check, 0), "ok"));
  sqlite3_finalize(check);
}
static void begin(void) { run("begin"); }
static void put(const char *key, const char *value, size_t size) {
  sqlite3_stmt *insert = prepare("insert into records values(?, ?)", key);
  sqlite3_bind_blob(insert, 2, value, size, SQLITE_STATIC);
  REQUIRE(sqlite3_step(insert) == SQLITE_DONE);
  sqlite3_finalize(insert);
}
static void commit(void) { run("commit"); }
static size_t get(const char *key, char *value) {
  sqlite3_stmt *select = prepare("select value from records where key = ?", key);
  int step = sqlite3_step(select);
  size_t size = step == SQLITE_ROW ? sqlite3_column_bytes(select, 0) : 0;
  REQUIRE((step == SQLITE_ROW || step == SQLITE_DONE) && size <= MAX_SIZE);
  if (size) memcpy(value, sqlite3_column_blob(select, 0), size);
  sqlite3_finalize(select);
  return size;
}
static void close_store(void) { sqlite3_close(db); }

#elif defined(LMDB)
#include <lmdb.h>
static MDB_env *env;
static MDB_txn *txn;
static MDB_dbi dbi;

static void open_store(int is_unsafe) {
  REQUIRE(!mdb_env_create(&env) && !mdb_env_open(env, "store", MDB_NOSUBDIR | (is_unsafe ? MDB_NOSYNC : 0), 0644));
  REQUIRE(!mdb_txn_begin(env, NULL, 0, &txn) && !mdb_dbi_open(txn, NULL, 0, &dbi));
}
static void begin(void) {}
static void put(const char *key, const char *value, size_t size) {
  REQUIRE(!mdb_put(txn, dbi, &(MDB_val){strlen(key), (void *)key}, &(MDB_val){size, (void *)value}, 0));
}
static void commit(void) { REQUIRE(!mdb_txn_commit(txn)); }
static size_t get(const char *key, char *value) {
  MDB_val found = {0, NULL};
  int error = mdb_get(txn, dbi, &(MDB_val){strlen(key), (void *)key}, &found);
  REQUIRE((!error || error == MDB_NOTFOUND) && found.mv_size <= MAX_SIZE);
  if (!error) memcpy(value, found.mv_data, found.mv_size);
  return found.mv_size;
}
static void close_store(void) { mdb_env_close(env); }

#elif defined(ROCKSDB)
#include <rocksdb/c.h>
static rocksdb_t *db;
static rocksdb_writeoptions_t *write_options;
static rocksdb_writebatch_t *batch;
static char *error;

static void open_store(int is_unsafe) {
  rocksdb_options_t *options = rocksdb_options_create();
  rocksdb_options_set_create_if_missing(options, 1);
  db = rocksdb_open(options, "store", &error);
  if (error) puts(error);
  REQUIRE(!error);
  write_options = rocksdb_writeoptions_create();
  rocksdb_writeoptions_set_sync(write_options, !is_unsafe);
}
static void begin(void) { batch = rocksdb_writebatch_create(); }
static void put(const char *key, const char *value, size_t size) {
  rocksdb_writebatch_put(batch, key, strlen(key), value, size);
}
static void commit(void) {
  rocksdb_write(db, write_options, batch, &error);
  REQUIRE(!error);
}
static size_t get(const char *key, char *value) {
  size_t size = 0;
  char *found = rocksdb_get(db, rocksdb_readoptions_create(), key, strlen(key), &size, &error);
  REQUIRE(!error && size <= MAX_SIZE);
  if (found) memcpy(value, found, size);
  return size;
}
static void close_store(void) { rocksdb_close(db); }
#endif

static const char *key_of(char record, int order) {
  static char key[16];
  sprintf(key, "%c%d", record, order);
  return key;
}

/* Returns the number of orders. Every byte of an order is its number. */
static int count_orders(void) {
  char value[MAX_SIZE], copy[MAX_SIZE];
  for (int order = 1;; order++) {
    size_t size = get(key_of('a', order), value);
    REQUIRE(get(key_of('b', order), copy) == size);
    if (size == 0) return order - 1;
    for (size_t at = 0; at < size; at++) REQUIRE(value[at] == order && copy[at] == order);
  }
}

int main(int argc, char **argv) {
  open_store(getenv("UNSAFE") != NULL);
  int stored = count_orders(), acknowledged;
  if (argc > 1 && !strcmp(argv[1], "add")) {
    char value[MAX_SIZE];
    unsigned size;
    REQUIRE(getrandom(&size, sizeof size, 0) == sizeof size);
    size = 1 + size % MAX_SIZE;
    memset(value, stored + 1, size);
    begin();
    put(key_of('a', stored + 1), value, size);
    put(key_of('b', stored + 1), value, size);
    commit();
    printf("%d\n", stored + 1);
    fflush(stdout);
  } else {
    REQUIRE(stored >= 1);
    while (scanf("%d", &acknowledged) == 1) REQUIRE(stored >= acknowledged);
  }
  close_store();
}
