@0xb7d1c94e60a2f835;
# GET requests for programs, with the address guard, the limits and the politeness of crawls.

interface HttpService @0xe5a90c37d41b6f82 {
  fetch @0 (url :Text) -> (response :Response);
  # Waits for a turn at the host, and sends one request. It follows no redirect. The call fails if the URL is invalid or not granted.

  struct Response {
    status @0 :UInt16;
    # 0 without a response.

    isCut @1 :Bool;
    # The body or its links exceed a limit, so only their start is here.

    isTemporary @2 :Bool;
    # The request has failed, but a later one may succeed.

    url @3 :Text;
    # The requested URL in canonical form.

    error @4 :Text;
    # Why there is no response or no body, such as "robots.txt forbids it"; empty if the status says all.

    mediaType @5 :Text;
    title @6 :Text;
    body @7 :Data;
    # Decompressed, in its original encoding. Empty unless the status is 200 to 299.

    links @8 :List(Text);
    # In canonical form: the links that a crawl would find, or the target of a redirect.

    headers @9 :List(Text);
    # Each is "Name: value".
  }
}
