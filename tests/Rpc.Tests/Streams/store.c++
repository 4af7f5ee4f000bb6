// upload.capnp over the C++ implementation, as StoreServer.cs serves it. usage: store server ADDR | store client ADDR
#include "upload.capnp.h"

#include <capnp/rpc-twoparty.h>
#include <kj/async-io.h>
#include <kj/debug.h>

#include <cstdio>
#include <string>
#include <vector>

namespace {

class Stage final : public kj::Refcounted {
 public:
  std::string log;
  std::vector<kj::Own<kj::PromiseFulfiller<void>>> waiting;

  void note(uint32_t upload, kj::StringPtr what, uint32_t n) { log += kj::str(upload, ": ", what, " ", n, "\n").cStr(); }

  kj::Promise<void> perform(uint32_t upload, kj::StringPtr method, uint32_t n, Act act, bool waits) {
    note(upload, method, n);
    if (!waits) return outcome(method, n, act);
    auto pair = kj::newPromiseAndFulfiller<void>();
    waiting.push_back(kj::mv(pair.fulfiller));
    auto isOver = kj::heap<bool>(false);
    auto& over = *isOver;
    return pair.promise
        .then([&over, method, n, act]() {
          over = true;
          return outcome(method, n, act);
        })
        .attach(kj::defer([self = kj::addRef(*this), isOver = kj::mv(isOver), upload, n]() mutable {
          if (!*isOver) self->note(upload, "canceled", n);
        }));
  }

 private:
  static kj::Promise<void> outcome(kj::StringPtr method, uint32_t n, Act act) {
    if (act == Act::SUCCEED) return kj::READY_NOW;
    auto type = static_cast<kj::Exception::Type>(static_cast<int>(act) - 1);
    return kj::Exception(type, "", 0, kj::str(method, " ", n, " failed"));
  }
};

class UploadImpl final : public Upload::Server {
 public:
  UploadImpl(Stage& stage, uint32_t id) : stage(kj::addRef(stage)), id(id) {}
  ~UploadImpl() { stage->note(id, "released", chunks); }

  kj::Promise<void> append(AppendContext context) override {
    auto params = context.getParams();
    return stage->perform(id, "append", params.getN(), params.getAct(), params.getWaits()).then([this]() { ++chunks; });
  }
  kj::Promise<void> finish(FinishContext context) override {
    auto params = context.getParams();
    context.getResults().setChunks(chunks);
    return stage->perform(id, "finish", params.getN(), params.getAct(), params.getWaits());
  }

 private:
  kj::Own<Stage> stage;
  uint32_t id;
  uint32_t chunks = 0;
};

class StoreImpl final : public Store::Server {
 public:
  kj::Promise<void> open(OpenContext context) override {
    auto params = context.getParams();
    auto n = params.getN();
    auto upload = stage->perform(n, "open", n, params.getAct(), params.getWaits()).then([this, n]() -> Upload::Client {
      return kj::heap<UploadImpl>(*stage, n);
    });
    if (params.getIsPromise()) {
      // A task has no way to learn that nobody wants it, so this promise is kept too.
      auto fork = upload.fork();
      context.getResults().setUpload(fork.addBranch());
      promises.add(fork.addBranch().then([](Upload::Client) {}, [](kj::Exception&&) {}).attach(kj::mv(fork)));
      return kj::READY_NOW;
    }
    return upload.then([context](Upload::Client made) mutable { context.getResults().setUpload(kj::mv(made)); });
  }
  kj::Promise<void> proceed(ProceedContext) override {
    for (auto& waiter : stage->waiting) waiter->fulfill();
    stage->waiting.clear();
    return kj::READY_NOW;
  }
  kj::Promise<void> log(LogContext context) override {
    context.getResults().setLines(stage->log.c_str());
    stage->log.clear();
    return kj::READY_NOW;
  }

 private:
  struct Never final : kj::TaskSet::ErrorHandler {
    void taskFailed(kj::Exception&& error) override { kj::throwFatalException(kj::mv(error)); }
  } never;
  kj::Own<Stage> stage = kj::refcounted<Stage>();
  kj::TaskSet promises{never};
};

// Uploads ten chunks of which one fails, ignores the errors of the chunks, and prints the outcomes of two closing calls.
void upload(Store::Client store, kj::WaitScope& waitScope, uint32_t id, uint32_t failing, bool isPipelined, bool pauses) {
  auto open = store.openRequest();
  open.setN(id);
  auto opened = open.send();
  Upload::Client target = isPipelined ? opened.getUpload() : opened.wait(waitScope).getUpload();
  for (uint32_t n = 0; n < 10; n++) {
    auto append = target.appendRequest();
    append.setN(n);
    append.setAct(n == failing ? Act::FAIL : Act::SUCCEED);
    kj::runCatchingExceptions([&]() { append.send().wait(waitScope); });
    if (pauses) store.proceedRequest().send().wait(waitScope);
  }
  for (int i = 0; i < 2; i++) {
    auto outcome = target.finishRequest().send().then(
        [](auto results) { return kj::str(results.getChunks(), " chunks"); },
        [](kj::Exception&& error) { return kj::str(error.getDescription()); });
    std::printf("%s\n", outcome.wait(waitScope).cStr());
  }
}

}  // namespace

int main(int argc, char** argv) {
  KJ_REQUIRE(argc == 3, "usage: store server ADDR | store client ADDR");
  auto io = kj::setupAsyncIo();
  auto address = io.provider->getNetwork().parseAddress(argv[2]).wait(io.waitScope);
  if (kj::StringPtr(argv[1]) == "client") {
    auto stream = address->connect().wait(io.waitScope);
    capnp::TwoPartyClient client(*stream);
    auto store = client.bootstrap().castAs<Store>();
    for (uint32_t id = 0; id < 8; id++) upload(store, io.waitScope, id, id & 4 ? 9 : 3, id & 2, id & 1);
    return 0;
  }
  capnp::TwoPartyServer server(kj::heap<StoreImpl>());
  auto listener = address->listen();
  std::printf("ready %u\n", listener->getPort());
  std::fflush(stdout);
  server.listen(*listener).wait(io.waitScope);
}
