using System.Text.Json.Nodes;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Http;

/// <summary>The routes under /v1, through two nodes.</summary>
[Long]
public abstract class ApiTests(ApiCluster cluster)
{
    private protected WetwareSession Session => cluster.Nodes.Session;

    private protected Host.WetwareNode Node => cluster.Nodes.Nodes[0];

    private protected ApiApp A => cluster.A;

    private protected ApiApp B => cluster.B;

    [Theory]
    [InlineData(404, "%2F", "POST /queues/a/b/messages x")]
    [InlineData(404, "no queue 'absent'", "POST /queues/absent/messages x")]
    [InlineData(404, "no key", "DELETE /keys/absent")]
    [InlineData(404, "absent", "POST /machines/absent/commands x", "Idempotency-Key: absent")]
    [InlineData(405, "POST", "GET /queues/q/receive")]
    [InlineData(400, "delay", "POST /queues/q/messages?dealy=1s x")]
    [InlineData(400, "2 times", "POST /queues/q/messages?delay=1s&delay=2s x")]
    [InlineData(400, "'delay' must", "POST /queues/q/messages?delay=-1s x")]
    [InlineData(400, "from 0 to 7", "POST /queues/q/messages?priority=8 x")]
    [InlineData(400, "UTF-8", "POST /queues/q/messages?header=a=%E9 x")]
    [InlineData(400, "NAME=VALUE", "POST /queues/q/messages?header=a x")]
    [InlineData(400, "deduplication", "POST /queues/q/messages?key=a x")]
    [InlineData(400, "'wait' must", "POST /queues/q/receive?wait=1h")]
    [InlineData(400, "no body", """POST /queues/q/receive {"max":2}""")]
    [InlineData(400, "messages", "POST /queues/q/batch")]
    [InlineData(400, "null", """POST /queues/q/batch {"messages":[null]}""")]
    [InlineData(400, "null", """POST /queues/q/batch {"messages":null}""")]
    [InlineData(400, "null", """POST /queues/q/batch {"messages":[{"text":"","headers":{"a":null}}]}""")]
    [InlineData(400, "exactly one", """POST /queues/q/batch {"messages":[{"text":"","base64":""}]}""")]
    [InlineData(400, "base64", """POST /queues/q/batch {"messages":[{"base64":"?"}]}""")]
    [InlineData(400, "text", """POST /queues/q/batch {"messages":[{"text":"\ud800"}]}""")]
    [InlineData(400, "no such field", """PUT /queues/new {"atempts":1}""")]
    [InlineData(400, "attempts", """PUT /queues/new {"attempts":1,"attempts":2}""")]
    [InlineData(400, "retention", """PUT /queues/new {"retention":"soon"}""")]
    [InlineData(400, "retention", """PUT /queues/new {"retention":[]}""")]
    [InlineData(400, "%2B", "POST /queues/q/messages?at=2030-01-01T00:00+02:00 x")]
    [InlineData(400, "line 1", "POST /transactions {")]
    [InlineData(400, "empty", """POST /transactions {"delete":[""]}""")]
    [InlineData(400, "damaged", "POST /receipts/AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA/ack")]
    [InlineData(400, "leave it out", "PUT /keys/a?ttl=0 x")]
    [InlineData(400, "ambiguous", "PUT /keys/a/../b x")]
    [InlineData(400, "UTF-8", "PUT /keys/%FF x")]
    [InlineData(400, "ETag", "PUT /keys/a x", "If-Match: abc")]
    [InlineData(400, "'after'", "GET /keys?after=!")]
    [InlineData(400, "character", "GET /peers?query=(((")]
    [InlineData(400, "id of an event", "GET /watch/keys", "Last-Event-ID: x")]
    [InlineData(409, "exists", """PUT /queues/q {"attempts":1}""")]
    [InlineData(400, "'expect'", """POST /transactions {"delete":["a"]}""", "If-Match: 1")]
    [InlineData(400, "only a key", "PUT /queues/q", "If-None-Match: *")]
    [InlineData(400, "Content-Range", "PUT /keys/a x", "Content-Range: bytes 1-1/2")]
    [InlineData(400, "Range", "DELETE /keys/a", "Range: bytes=0-1")]
    [InlineData(400, "If-Unmodified-Since", "PUT /keys/a x", "If-Unmodified-Since: Sat, 29 Oct 1994 19:43:31 GMT")]
    [InlineData(400, "only a key", "GET /queues/q", "If-Match: \"1\"")]
    [InlineData(400, "method itself", "POST /queues/q/messages x", "X-HTTP-Method-Override: GET")]
    [InlineData(400, "does not match", "PUT /keys/a y", "Content-MD5: ndTkYSaMgDT1yFZOFVxnpg==")]
    [InlineData(
        404,
        "no queue",
        "POST /queues/absent/messages x",
        "Content-Digest: sha-256=:LXEWQrcmsEQBYnyp+6wy9chTD7GQPMTbAiWHF5IaSIE=:"
    )]
    [InlineData(400, "sha-256", "PUT /keys/a x", "Content-Digest: adler=:AA==:")]
    [InlineData(417, "100-continue", "PUT /keys/a x", "Expect: more")]
    [InlineData(415, "charset", "POST /transactions {\"delete\":[\"\u00c3\u00a4\"]}", "Content-Type: application/json; charset=latin1")]
    [InlineData(415, "Content-Encoding", "PUT /keys/a x", "Content-Encoding: gzip")]
    [InlineData(403, "ww/", "GET /keys/ww/policy")]
    [InlineData(403, "web sites", "POST /queues/q/messages x", "Origin: https://other.example")]
    [InlineData(403, "web sites", "GET /keys/a", "Sec-Fetch-Site: cross-site")]
    [InlineData(403, "rebound", "GET /keys/a", "Host: rebound.example")]
    [InlineData(403, "crawl", "GET /keys/a", "Wetware-Crawl: 1")]
    public async Task A_bad_request_is_explained(int status, string detail, string line, params string[] headers) =>
        Assert.Contains(detail, (string?)(await A.ExpectAsync(status, line, headers))["detail"], StringComparison.Ordinal);

    [Theory]
    [InlineData("n/a/b", "n/a/b")]
    [InlineData("n%2Fc", "n/c")]
    [InlineData("n%252Fc", "n%2Fc")]
    [InlineData("n//d/", "n//d/")]
    [InlineData("/n", "/n")]
    [InlineData("n%2F..%2Fe", "n/../e")]
    [InlineData("n/.%C3%A4+%20%3F/", "n/.ä+ ?/")]
    public async Task A_path_names_exactly_one_key(string path, string key)
    {
        await B.ExpectAsync(200, $"PUT /keys/{path} \0\u00ff");
        Assert.Equal([0, 255], (await cluster.Nodes.Session.Keys.GetAsync(key))!.Value.ToArray());
        Assert.Equal([0, 255], (await A.ExpectAsync(200, $"GET /keys/{path}")).Bytes);
    }

    [Fact]
    public async Task An_etag_makes_a_write_a_compare_and_swap()
    {
        await A.ExpectAsync(412, "PUT /keys/cas 0", "If-Match: *");
        await A.ExpectAsync(412, "PUT /keys/cas 0", "If-Match: \"0\"");
        var tag = (await A.ExpectAsync(200, "PUT /keys/cas 1", "If-None-Match: *")).Headers.ETag;
        await B.ExpectAsync(412, "PUT /keys/cas 2", "If-None-Match: *");
        await B.ExpectAsync(412, "PUT /keys/cas 2", $"If-Match: W/{tag}");
        await B.ExpectAsync(412, "PUT /keys/cas 2", $"If-Match: {tag!.Tag.Insert(1, "0")}");
        await B.ExpectAsync(304, "GET /keys/cas", $"If-None-Match: {tag}");
        var race = await Task.WhenAll(Both(4).Select(node => node.SendAsync("PUT /keys/cas 3", $"If-Match: {tag}")));
        var next = Assert.Single(race, static answer => answer.Status != 412).Headers.ETag;
        Assert.Equal(next, (await A.ExpectAsync(200, "HEAD /keys/cas")).Headers.ETag);
        await A.ExpectAsync(412, "DELETE /keys/cas", $"If-Match: {tag}");
        await A.ExpectAsync(204, "DELETE /keys/cas", $"If-Match: {tag}, {next}");
        await B.ExpectAsync(404, "GET /keys/cas");
    }

    [Fact]
    public async Task A_receipt_works_at_any_node_until_its_lease_ends()
    {
        await A.ExpectAsync(200, """PUT /queues/a%2Fb {"retention":"1h30m","bytes":"1MiB"}""");
        Assert.Empty(await ReceiveAsync(B, "a%2Fb", "wait=20ms"));
        var waiting = ReceiveAsync(B, "a%2Fb", "wait=1m");
        await A.ExpectAsync(201, "POST /queues/a%2Fb/messages?priority=2&header=a=b=c \u00ff");
        var first = Assert.Single(await waiting)!;
        Assert.Equal("/w== 2 b=c", $"{first["base64"]} {first["priority"]} {first["headers"]!["a"]}");
        await A.ExpectAsync(204, $"POST /receipts/{first["receipt"]}/nack?release");
        var second = Assert.Single(await ReceiveAsync(B, "a%2Fb", "visibility=1h"))!;
        await A.ExpectAsync(204, $"POST /receipts/{second["receipt"]}/extend?visibility=100ms");
        var third = Assert.Single(await ReceiveAsync(B, "a%2Fb", "wait=1m"))!;
        Assert.Equal(2, (int)third["attempts"]!);
        await A.ExpectAsync(409, $"POST /receipts/{second["receipt"]}/ack");
        var lease = Receipt.Parse($"{third["receipt"]}", cluster.Nodes.Nodes[0].Consensus.Group.Directory.History);
        await A.ExpectAsync(409, $"POST /receipts/{lease.Format(incarnation: 2)}/ack");
        await OnceAsync(204, $"POST /receipts/{third["receipt"]}/ack");
        Assert.Contains((await B.ExpectAsync(200, "GET /queues"))["queues"].AsArray(), static queue =>
            $"{queue!["name"]} {queue["acked"]}" == "a/b 1"
        );
    }

    [Fact]
    public async Task Attempts_of_a_receive_or_an_acquisition_share_one_lease()
    {
        await A.ExpectAsync(200, "PUT /queues/shared");
        Assert.Empty((await A.ExpectAsync(200, "POST /queues/shared/receive", "Idempotency-Key: empty"))["messages"].AsArray());
        await A.ExpectAsync(200, """POST /queues/shared/batch {"messages":[{"text":"a"},{"text":"b"}]}""");
        Assert.Equal("a", (string?)(await OnceAsync(200, "POST /queues/shared/receive?visibility=1h"))["messages"][0]!["text"]);
        Assert.Equal(
            "b",
            (string?)(await B.ExpectAsync(200, "POST /queues/shared/receive", "Idempotency-Key: empty"))["messages"][0]!["text"]
        );

        var holder = await OnceAsync(201, "POST /locks/shared?ttl=1h");
        await Task.WhenAll(Both(2).Select(static node => node.ExpectAsync(409, "POST /locks/shared?ttl=1h", "Idempotency-Key: late")));
        await A.ExpectAsync(204, $"DELETE /locks/shared/{holder["id"]}");
        Assert.Empty((await B.ExpectAsync(200, "GET /locks/shared"))["holders"].AsArray());
        var late = await A.ExpectAsync(201, "POST /locks/shared?ttl=1h", "Idempotency-Key: late");
        await OnceAsync(200, $"POST /locks/shared/{late["id"]}/renew");
    }

    [Fact]
    public async Task A_wait_that_ends_at_a_renewal_leaves_no_ticket()
    {
        await A.ExpectAsync(201, "POST /locks/left?ttl=1h");
        await Task.WhenAll(
            Enumerable
                .Range(0, 16)
                .Select(i => B.ExpectAsync(409, $"POST /locks/left?ttl=9s&wait={3_000 + (i * i)}ms", $"Idempotency-Key: left{i}"))
        );
        Assert.Single(await Session.Keys.ListAsync("locks/left/").ToArrayAsync());
    }

    [Fact]
    public async Task The_longest_delay_is_accepted_and_a_longer_one_is_refused()
    {
        await A.ExpectAsync(200, "PUT /queues/century");
        await A.ExpectAsync(201, "POST /queues/century/messages?delay=36500d late");
        await A.ExpectAsync(400, "POST /queues/century/messages?delay=36502d later");
    }

    [Fact]
    public async Task Copies_of_a_waiting_receive_all_get_its_message()
    {
        await A.ExpectAsync(200, "PUT /queues/awaited");
        await A.ExpectAsync(201, "POST /queues/awaited/messages?delay=500ms late");
        var answers = await Task.WhenAll(
            Both(2)
                .Select(static node =>
                    node.ExpectAsync(200, "POST /queues/awaited/receive?wait=8s&visibility=1h", "Idempotency-Key: awaited")
                )
        );
        Assert.All(answers, static answer => Assert.Equal("late", (string?)Assert.Single(answer["messages"].AsArray())!["text"]));
    }

    [Fact]
    public async Task A_name_follows_its_queue_through_a_deletion()
    {
        await A.ExpectAsync(200, "PUT /queues/again");
        await B.ExpectAsync(201, "POST /queues/again/messages x");
        await A.ExpectAsync(204, "DELETE /queues/again", "Idempotency-Key: delete");
        await B.ExpectAsync(404, "POST /queues/again/messages x");
        await A.ExpectAsync(200, """PUT /queues/again {"dedupe":true,"partitions":3}""");
        await B.ExpectAsync(204, "DELETE /queues/again", "Idempotency-Key: delete");
        foreach (var key in "abcd")
        {
            await B.ExpectAsync(201, $"POST /queues/again/messages?key={key} {key}");
            await A.ExpectAsync(200, $"POST /queues/again/messages?key={key} {key}");
            Assert.Equal($"{key}", (string?)Assert.Single(await ReceiveAsync(A, "again", "wait=1m"))!["text"]);
        }
    }

    [Fact]
    public async Task A_transaction_needs_all_its_conditions()
    {
        await A.ExpectAsync(200, "PUT /queues/tx");
        await OnceAsync(200, """POST /queues/tx/batch {"messages":[{"text":"a"},{"base64":"Yg==","delay":3600}]}""");
        var receipt = Assert.Single((await RepeatAsync(200, "POST /queues/tx/receive?max=9"))["messages"].AsArray())!["receipt"];
        var lost = await RepeatAsync(201, "POST /locks/tx?ttl=1m&owner=me");
        await B.ExpectAsync(409, "POST /locks/tx");
        Assert.Equal("me", (string?)(await B.ExpectAsync(200, "GET /locks/tx"))["holders"][0]!["owner"]);
        var waiting = B.ExpectAsync(201, "POST /locks/tx?wait=1m&ttl=1m");
        await OnceAsync(204, $"DELETE /locks/tx/{lost["id"]}");
        var held = await waiting;
        Assert.True((long)held["fencingToken"] > (long)lost["fencingToken"]);
        await A.ExpectAsync(409, $"POST /locks/tx/{lost["id"]}/renew");
        await A.ExpectAsync(200, $"POST /locks/tx/{held["id"]}/renew");

        await A.ExpectAsync(409, Commit(lost, 0));
        await A.ExpectAsync(409, Commit(held, 1));
        var done = await OnceAsync(200, Commit(held, 0));
        Assert.Equal($"\"{done["revision"]}\"", (await B.ExpectAsync(200, "GET /keys/tx")).Headers.ETag!.Tag);
        var queue = await B.ExpectAsync(200, "GET /queues/tx");
        Assert.Equal("3 1 1", $"{queue["accepted"]} {queue["acked"]} {queue["delayed"]}");

        string Commit(Answer holder, int revision) =>
            $$"""
                POST /transactions {"locks":[{"name":"tx","id":"{{holder["id"]}}"}],"expect":[{"key":"tx","revision":{{revision}}}],
                "ack":["{{receipt}}"],"publish":[{"queue":"tx","text":"c"}],"put":[{"key":"tx","text":"done"}]}
                """;
    }

    [Fact]
    public async Task An_idempotency_key_belongs_to_one_request_also_after_a_split()
    {
        await A.ExpectAsync(200, "PUT /queues/moved");
        var first = await A.ExpectAsync(201, "POST /queues/moved/messages x", "Idempotency-Key: k");
        await B.ExpectAsync(422, "POST /queues/moved/messages y", "Idempotency-Key: k");
        await B.ExpectAsync(422, "POST /queues/q/messages x", "Idempotency-Key: k");
        var receipt = Assert.Single(await ReceiveAsync(A, "moved", "visibility=1h"))!["receipt"];
        await cluster.Nodes.Session.Groups.SplitAsync(new(1), new() { Queues = ["moved"] }, Patience.Limit);
        await OnceAsync(204, $"POST /receipts/{receipt}/ack");
        await OnceAsync(201, "POST /queues/moved/messages z");
        Assert.Equal(first.Text, (await B.ExpectAsync(201, "POST /queues/moved/messages x", "Idempotency-Key: k")).Text);
        await OnceAsync(200, """POST /transactions {"publish":[{"queue":"moved","text":"far"}],"put":[{"key":"far","text":""}]}""");
        await Patience.Until(() => A.ExpectAsync(200, "GET /queues/moved"), static queue => (int)queue["accepted"] == 3, "three messages");
        Assert.DoesNotContain("ww/", (await A.ExpectAsync(200, "GET /keys")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_machine_executes_a_repeated_command_once()
    {
        Assert.Equal("2", (await A.ExpectAsync(200, "POST /machines/length/commands ab")).Text);
        for (var total = 3; total < 3 + QueueLimits.SessionWindow; total++)
        {
            Assert.Equal($"{total}", (await OnceAsync(200, "POST /machines/length/commands c")).Text);
        }

        Assert.Contains("it is empty", (await OnceAsync(400, "POST /machines/length/commands")).Text, StringComparison.Ordinal);
        Assert.Equal("18", (await B.ExpectAsync(200, "POST /machines/length/queries")).Text);
    }

    [Fact]
    public async Task A_watch_continues_after_any_event_at_any_node()
    {
        const string Watch = "/watch/keys?prefix=w/";
        await OnceAsync(200, "PUT /keys/w/a 1");
        var listing = await A.EventsAsync(3, Watch);
        Assert.Equal(["reset", "put", "listed"], listing.Select(static one => one.EventType));
        var live = A.EventsAsync(4, Watch, $"Last-Event-ID: {listing[2].EventId}");
        await B.ExpectAsync(200, """POST /transactions {"put":[{"key":"w/b","text":"2\n"},{"key":"w/c","text":""}],"delete":["w/a"]}""");
        await B.ExpectAsync(200, "PUT /keys/w/d 4");
        var changes = await live;
        Assert.Equal(
            ["put w/b", "put w/c", "delete w/a", "put w/d"],
            changes.Select(static one => $"{one.EventType} {JsonNode.Parse(one.Data)!["key"]}")
        );
        for (var seen = 1; seen < changes.Length; seen++)
        {
            Assert.Equal(changes[seen..], await B.EventsAsync(changes.Length - seen, Watch, $"Last-Event-ID: {changes[seen - 1].EventId}"));
        }

        Assert.Equal("reset", (await B.EventsAsync(1, Watch, $"Last-Event-ID: {listing[1].EventId}"))[0].EventType);
        Assert.Equal("reset", (await B.EventsAsync(1, Watch, "Last-Event-ID: 2-1-0"))[0].EventType);
        var page = await A.ExpectAsync(200, "GET /keys?prefix=w/&limit=2");
        var last = await B.ExpectAsync(200, $"GET /keys?prefix=w/&after={page["next"]}");
        Assert.Equal("w/d", (string?)Assert.Single(last["keys"].AsArray())!["key"]);
        Assert.Null(last["next"]);
    }

    [Theory]
    [InlineData(412, "PUT /keys/r1 x", "PUT /keys/r1 y", "If-Match: *")]
    [InlineData(404, "DELETE /keys/r2", "PUT /keys/r2 y")]
    [InlineData(404, "DELETE /queues/r3", "PUT /queues/r3")]
    [InlineData(409, "POST /queues/q/messages?offset=1 x", "POST /queues/q/messages y")]
    public async Task A_refusal_is_repeated_after_its_cause_has_gone(int status, string line, string cure, params string[] headers)
    {
        headers = [.. headers, "Idempotency-Key: " + line];
        var first = await A.ExpectAsync(status, line, headers);
        Assert.InRange((await A.SendAsync(cure)).Status, 200, 201);
        var repeat = await B.ExpectAsync(status, line, headers);
        Assert.Equal((first.Text, true), (repeat.Text, repeat.Headers.Contains("Idempotent-Replayed")));
    }

    [Fact]
    public async Task A_queue_is_read_in_pages_and_as_a_stream_that_names_its_gaps()
    {
        await A.ExpectAsync(200, "PUT /queues/read");
        var start = "Last-Event-ID: " + (await A.EventsAsync(1, "/watch/queues/read?from=end"))[0].EventId;
        await A.ExpectAsync(200, """POST /queues/read/batch {"messages":[{"text":"a"},{"text":"b"},{"text":"c"}]}""");
        var page = await B.ExpectAsync(
            200,
            $"GET /queues/read/messages?from={(await A.ExpectAsync(200, "GET /queues/read/messages?limit=2"))["next"]}"
        );
        Assert.Equal("c ready 3", $"{page["messages"][0]!["text"]} {page["messages"][0]!["state"]} {page["next"]}");
        await RepeatAsync(200, "POST /queues/read/purge?before=2");
        var events = await B.EventsAsync(3, "/watch/queues/read?from=end", start);
        Assert.Equal(
            ["start 0", "skipped 0", "message 2"],
            events.Select(static one => $"{one.EventType} {JsonNode.Parse(one.Data)!["offset"]}")
        );
        await A.ExpectAsync(409, "GET /watch/queues/q", start);
        Assert.Equal(events, await A.EventsAsync(3, "/watch/queues/read?from=0"));

        await A.ExpectAsync(200, "POST /queues/read/purge", "Idempotency-Key: purge");
        await A.ExpectAsync(201, "POST /queues/read/messages later");
        Assert.Equal(1, (int)(await B.ExpectAsync(200, "POST /queues/read/purge", "Idempotency-Key: purge"))["removed"]);
        Assert.Equal(1, (int)(await B.ExpectAsync(200, "GET /queues/read"))["ready"]);
    }

    [Fact]
    public async Task A_patch_changes_only_its_settings_in_all_partitions()
    {
        await A.ExpectAsync(200, """PUT /queues/patched {"partitions":2,"messages":5,"retention":"1h"}""");
        var settings = (await RepeatAsync(200, """PATCH /queues/patched {"attempts":1,"retention":null}"""))["settings"];
        Assert.Equal("1 5 ", $"{settings["attempts"]} {settings["messages"]} {settings["retention"]}");
        await A.ExpectAsync(400, """PATCH /queues/patched {"partitions":3}""");
        await A.ExpectAsync(400, "GET /queues/patched/messages");
        await A.ExpectAsync(201, "POST /queues/patched/messages x");
        var receipt = (await RepeatAsync(200, "POST /queues/patched/receive?wait=1m"))["messages"][0]!["receipt"];
        await A.ExpectAsync(204, $"POST /receipts/{receipt}/nack?error=boom");
        var letter = Assert.Single((await B.ExpectAsync(200, "GET /queues/patched/dead"))["messages"].AsArray())!["deadLetter"]!;
        Assert.Equal("boom", (string?)letter["error"]);
        await RepeatAsync(204, $"DELETE /queues/patched/dead/0?partition={$"{letter["queue"]}"["patched#".Length]}");
        Assert.Empty((await B.ExpectAsync(200, "GET /queues/patched/dead"))["messages"].AsArray());
    }

    [Fact]
    public async Task Peers_are_listed_and_watched()
    {
        var peer = cluster.Nodes.Nodes[0].Peer.ToString();
        var found = JsonNode.Parse((await A.ExpectAsync(200, $"GET /peers?query=where+peer={peer}")).Bytes)!.AsArray();
        Assert.Equal(peer, (string?)Assert.Single(found)!["peer"]);
        Assert.Equal(
            ["reset", "joined", "listed"],
            (await A.EventsAsync(3, $"/watch/peers?query=where+peer={peer}")).Select(static one => one.EventType)
        );
    }

    [Fact]
    public async Task Limits_hold_to_the_byte()
    {
        var (value, payload) = (new string('x', QueueLimits.ValueBytesMax), new string('x', QueueLimits.PayloadBytesMax));
        await A.ExpectAsync(200, $"PUT /keys/z {value}", "Transfer-Encoding: chunked");
        await A.ExpectAsync(413, $"PUT /keys/z {value}x", "Transfer-Encoding: chunked");
        await A.ExpectAsync(200, """PUT /queues/small {"messages":1}""");
        Assert.Equal("PayloadBytesMax", (string?)(await A.ExpectAsync(413, $"POST /queues/small/messages {payload}x"))["limit"]);
        await A.ExpectAsync(413, $"POST /queues/small/batch [{string.Join(',', new int[300_000])}]");
        await RepeatAsync(201, $"POST /queues/small/messages {payload}");
        await A.ExpectAsync(429, "POST /queues/small/messages x");
        Assert.Equal(payload, (string?)Assert.Single(await ReceiveAsync(B, "small", "max=1"))!["text"]);
    }

    private static async Task<JsonArray> ReceiveAsync(ApiApp node, string queue, string query) =>
        (await node.ExpectAsync(200, $"POST /queues/{queue}/receive?{query}"))["messages"].AsArray();

    private IEnumerable<ApiApp> Both(int times) => Enumerable.Repeat(A, times).Concat(Enumerable.Repeat(B, times));

    /// <summary>Sends copies of a request at the same time, and one later. Only one may be executed.</summary>
    private protected async Task<Answer> OnceAsync(int status, string line)
    {
        var key = $"Idempotency-Key: {Guid.NewGuid()}";
        var answers = await Task.WhenAll(Both(2).Select(node => node.ExpectAsync(status, line, key)));
        var first = Assert.Single(answers, static answer => !answer.Headers.Contains("Idempotent-Replayed"));
        Assert.Equal(first.Text, (await B.ExpectAsync(status, line, key)).Text);
        return first;
    }

    private async Task<Answer> RepeatAsync(int status, string line)
    {
        var key = $"Idempotency-Key: {Guid.NewGuid()}";
        var first = await A.ExpectAsync(status, line, key);
        Assert.Equal(first.Text, (await B.ExpectAsync(status, line, key)).Text);
        return first;
    }
}
