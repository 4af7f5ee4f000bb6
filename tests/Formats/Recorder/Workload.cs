using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;
using static Wetware.Formats.ItemText;
using static Wetware.Formats.Polling;

namespace Wetware.Formats;

/// <summary>Stores a little of everything under a prefix. Whatever a release adds to its stored data belongs here too.</summary>
internal sealed class Workload(WetwareSession session, string dataFolder, string prefix, CancellationToken limit)
{
    private static readonly TimeSpan s_lifetime = TimeSpan.FromDays(90 * 365);
    private static readonly GroupId s_second = new(2);

    /// <summary>Stores so many bytes that snapshots refer to part files, instead of copying the payloads.</summary>
    public async Task WriteLargeAsync()
    {
        await WriteIdleKeysAsync();
        await WriteBacklogAsync();
        var queue = await OpenAsync("large");
        for (var i = 0; i < 9; i++)
        {
            await queue.PublishAsync(Bytes(7_600_000 + i), cancellationToken: limit);
        }
    }

    public async Task WriteAsync()
    {
        await WriteStatesAsync();
        await WriteRunsAsync();
        await WriteOptionsAsync();
        await WriteDeadLettersAsync();
        await WriteFailuresAsync();
        await WriteVerdictsAsync();
        await WriteKeysAsync();
        await WriteIdempotencyKeysAsync();
        await WriteBatchesAsync();
        await WriteGroupsAsync();
        await WriteCrawlsAsync();
        await WriteScrapesAsync();
        await WriteRetriedCrawlAsync();
        var blob = await session.Blobs.CacheAsync(new MemoryStream(Bytes(300_000 + prefix.Length)), cancellationToken: limit);
        await session.Blobs.PinAsync(blob, 1, limit);
        await WriteProgramAsync();
        await WriteRecurringAsync();
        await session.Members.SetPolicyAsync($"[anyone]\nview = true\n\n[role.{prefix}]\nqueues = {{ publish = \"{prefix}/*\" }}\n", limit);
    }

    /// <summary>A rejected and a postponed message, in a queue whose rate limit still counts their starts.</summary>
    private async Task WriteVerdictsAsync()
    {
        var queue = await OpenAsync(
            "limited",
            new()
            {
                ConcurrencyMax = 3,
                RateMax = 20,
                RatePeriodMilliseconds = 86_400_000,
            }
        );
        await PublishAsync(queue, 3);
        var leases = await queue.ConsumeAsync(null, limit).Take(2).ToListAsync(limit);
        await leases[0].RejectAsync("never", limit);
        await leases[1].PostponeAsync(s_lifetime, limit);
    }

    /// <summary>Zeros, which pack well, with a mark of their position in every 50,000.</summary>
    private static byte[] Bytes(int length)
    {
        var bytes = new byte[length];
        for (var at = 0; at + sizeof(int) <= length; at += 50_000)
        {
            BitConverter.TryWriteBytes(bytes.AsSpan(at), length + at);
        }

        return bytes;
    }

    /// <summary>Paused, so that it publishes nothing when the fixture is opened.</summary>
    private async Task WriteRecurringAsync()
    {
        var definition = new RecurringPublish
        {
            Name = $"{prefix}/report",
            Queue = (await OpenAsync("reports")).Name,
            Cron = "0 3 29 2 *",
            TimeZone = "Europe/Berlin",
            Missed = MissedRuns.All,
            Payload = Bytes(100),
            Headers = new Dictionary<string, string>(StringComparer.Ordinal) { ["type"] = "report" },
            Group = "reports",
        };
        await session.Recurring.SetAsync(definition, limit);
        await session.Recurring.PauseAsync(definition.Name, limit);
    }

    /// <summary>A detached program whose <c>_start</c> returns at once. It has completed, so it changes nothing when the fixture is opened.</summary>
    private async Task WriteProgramAsync()
    {
        var spec = new ProgramSpec($"{prefix}/job")
        {
            Arguments = ["one", "two"],
            Grants = ["queues.publish=jobs/*"],
            Query = "",
            Count = 1,
            Restart = ProgramRestart.OnFailure,
            Anchor = "job",
        };
        await session.Programs.StartAsync(
            spec,
            Convert.FromHexString("0061736d0100000001040160000003020100070a01065f737461727400000a040102000b"),
            limit
        );
        await UntilAsync(async () => (await session.Programs.GetAsync(spec.Name, limit)).Instances[0].State == ProgramState.Completed);

        // The lease of the node's process names must not expire in a test.
        await UntilAsync(() => Task.FromResult(!HasReservedKey("ww/names/lease/")));
    }

    /// <summary>No session can read such a key, and the node has locked its log. So this reads a copy.</summary>
    private bool HasReservedKey(string start)
    {
        var copy = Directory.CreateTempSubdirectory("ww-record-");
        try
        {
            var log = copy.CreateSubdirectory("log").FullName;
            foreach (
                var file in new DirectoryInfo(Path.Combine(dataFolder, "log"))
                    .GetFiles()
                    .Where(static file => file is { Name: not "lock", Extension: not ".tmp" })
            )
            {
                file.CopyTo(Path.Combine(log, file.Name));
            }

            return StoredItems.OfFolder(copy.FullName).Exists(item => item.StartsWith($"key '{start}", StringComparison.Ordinal));
        }
        catch (FileNotFoundException)
        {
            // The running node has deleted a file since it was listed, so this copy shows nothing.
            return true;
        }
        finally
        {
            copy.Delete(recursive: true);
        }
    }

    private async Task WriteStatesAsync()
    {
        var queue = await OpenAsync("states", new(AttemptsMax: 2));
        await PublishAsync(queue, 6);
        var leases = await LeaseAsync(queue, 5);
        await ExecuteAsync(
            QueueOperation.Ack(queue.Id, leases[0]),
            QueueOperation.Extend(queue.Id, leases[1], 80_000_000),
            QueueOperation.Nack(queue.Id, leases[2]),
            QueueOperation.Nack(queue.Id, leases[3], (ulong)s_lifetime.TotalMilliseconds),
            QueueOperation.Nack(queue.Id, leases[4], givesBack: true)
        );
        await ExecuteAsync([.. (await LeaseAsync(queue, 2)).Select(lease => QueueOperation.Nack(queue.Id, lease))]);
        PublishOptions[] kinds =
        [
            new() { Delay = s_lifetime },
            new() { At = DateTimeOffset.UtcNow + s_lifetime },
            new() { TimeToLive = s_lifetime },
            new() { Priority = 7 },
            new() { Headers = new Dictionary<string, string>(StringComparer.Ordinal) { ["trace"] = prefix } },
            new() { Group = "customer" },
            new() { Group = "customer" },
        ];
        foreach (var (i, options) in kinds.Index())
        {
            await queue.PublishAsync(Utf8($"kind {i}"), options, limit);
        }

        await queue.PublishAsync(Bytes(400_000), cancellationToken: limit);
    }

    /// <summary>Enough keys for a part, one of them with a large value. No later key falls between them.</summary>
    private async Task WriteIdleKeysAsync()
    {
        for (var i = 100; i < 420; i++)
        {
            var key = $"{prefix}/idle/{i}";
            await session.Keys.PutAsync(key, Bytes(i == 200 ? 2_000 : 500), cancellationToken: limit);
        }
    }

    /// <summary>Enough messages below offset 65,536 for a part of the index, and enough after them to fill their last chunk.</summary>
    private async Task WriteBacklogAsync()
    {
        var queue = await OpenAsync("backlog");
        for (var batch = 0; batch < 139; batch++)
        {
            var payloads = new ReadOnlyMemory<byte>[500];
            Array.Fill(payloads, batch < 122 ? default : Bytes(256 + batch));
            await queue.PublishBatchAsync(payloads, cancellationToken: limit);
            if (batch == 121)
            {
                await queue.PurgeAsync(limit);
            }
        }
    }

    /// <summary>Runs with and without headers, one that the queue takes only in part, and a range of acks.</summary>
    private async Task WriteRunsAsync()
    {
        var queue = await OpenAsync("runs", new(AcceptedMax: 8));
        ReadOnlyMemory<byte>[] payloads = [Utf8("one"), default, Utf8("three")];
        var headers = new Dictionary<string, string>(StringComparer.Ordinal) { ["trace"] = prefix };
        await queue.PublishBatchAsync(payloads, cancellationToken: limit);
        await queue.PublishBatchAsync(payloads, default, new() { Headers = headers, Priority = 2 }, limit);
        await queue.PublishBatchAsync(payloads, new PublishResult[payloads.Length], default, limit);
        await ExecuteAsync([.. (await LeaseAsync(queue, 2)).Select(lease => QueueOperation.Ack(queue.Id, lease))]);
    }

    private async Task WriteOptionsAsync()
    {
        var years = (ulong)s_lifetime.TotalMilliseconds;
        await PublishAsync(await OpenAsync("ring", new(MessagesMax: 3) { DropsOldest = true, BytesMax = 4096 }), 5);
        await PublishAsync(await OpenAsync("capped", new(AcceptedMax: 2)), 3);
        var keyed = await OpenAsync("keyed", new(Dedupe: true) { DedupeMilliseconds = years });
        foreach (var i in (int[])[0, 1, 2, 1])
        {
            await keyed.PublishAsync(Utf8($"keyed {i}"), PublishOptions.Keyed($"key {i}"), limit);
        }

        await ExecuteAsync(QueueOperation.Ack(keyed.Id, (await LeaseAsync(keyed, 1))[0]));
        var letters = await OpenAsync("letters");
        var failing = await OpenAsync("failing", new(AttemptsMax: 1) { DeadLetters = letters.Name });
        await PublishAsync(failing, 2);
        await ExecuteAsync(QueueOperation.Nack(failing.Id, (await LeaseAsync(failing, 1))[0]));
        var stream = await OpenAsync("stream", new() { RetentionMilliseconds = years });
        await PublishAsync(stream, 4);
        await (await session.Queues.OpenReaderAsync(stream, "audit", cancellationToken: limit)).CommitAsync(1, cancellationToken: limit);
        var log = await session.Queues.Placed(QueuePlacement.In(new GroupId(1))).OpenLogAsync($"{prefix}/log", default, limit);
        await log.AppendBatchAsync([Utf8("trimmed"), Utf8("kept")], expectedOffset: 0, limit);
        await log.TrimAsync(1, limit);
        var deleted = await OpenAsync("deleted");
        await PublishAsync(deleted, 2);
        await deleted.PurgeAsync(limit);
        await session.Queues.DeleteAsync(deleted.Name, limit);
    }

    /// <summary>Letters that have stayed, moved and returned, updated options, and leases that are shared, alone and expired.</summary>
    private async Task WriteDeadLettersAsync()
    {
        var (letters, queue) = (await OpenAsync("two-letters", new(MessagesMax: 2)), await OpenAsync("updated"));
        await session.Queues.UpdateAsync(queue.Name, options => options with { AttemptsMax = 1, DeadLetters = letters.Name }, limit);
        await PublishAsync(queue, 6);
        await ExecuteAsync([.. (await LeaseAsync(queue, 3)).Select(one => QueueOperation.Nack(queue.Id, one) with { Error = "Größe" })]);
        var slow = new ConsumeOptions { Visibility = TimeSpan.FromDays(1), Prefetch = 2 };
        var shared = (await queue.ConsumeAsync(slow, limit).Take(2).ToListAsync(limit))[0];
        _ = await queue.ConsumeAsync(slow, limit).FirstAsync(limit);
        await ExecuteAsync(QueueOperation.Extend(queue.Id, new(shared.Offset, shared.Deliveries), 1));
        await UntilAsync(async () => (await queue.StatsAsync(limit)).Expired == 1);
        await session.Queues.DeadLettersOf(queue).RetryAsync([0], limit);
    }

    /// <summary>A paused queue with a pending retry, a dead letter with a stack trace, and two that one command has dropped.</summary>
    private async Task WriteFailuresAsync()
    {
        var letters = await OpenAsync("traced-letters");
        var queue = await OpenAsync("paused", new(AttemptsMax: 1) { DeadLetters = letters.Name });
        await PublishAsync(queue, 3);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(limit);
        var failing = queue.ProcessAsync(static (_, _) => throw new DeclinedException(), new() { OnError = static _ => { } }, stop.Token);
        await UntilAsync(async () => (await letters.StatsAsync(limit)).Ready == 3);
        await stop.CancelAsync();
        await failing;
        await session.Queues.DeadLettersOf(queue).DropAsync([0, 1], limit);
        await PublishAsync(queue, 1);
        var held = (await LeaseAsync(queue, 1))[0];
        await session.Queues.PauseAsync(queue.Name, limit);
        await ExecuteAsync(QueueOperation.Nack(queue.Id, held) with { Error = "later" });
    }

    private async Task WriteKeysAsync()
    {
        foreach (var keys in (KeyClient[])[session.Keys, session.Keys.In(s_second)])
        {
            await keys.PutAsync($"{prefix}/small", Utf8("first"), cancellationToken: limit);
            await keys.PutAsync($"{prefix}/small", Utf8("second"), cancellationToken: limit);
            await keys.PutAsync($"{prefix}/empty", default, cancellationToken: limit);
            await keys.PutAsync($"{prefix}/large", Bytes(200_000), cancellationToken: limit);
            await keys.PutAsync($"{prefix}/expiring", Utf8("later"), new() { TimeToLive = s_lifetime }, limit);
            await keys.PutAsync($"{prefix}/deleted", Utf8("gone"), cancellationToken: limit);
            await keys.DeleteAsync($"{prefix}/deleted", cancellationToken: limit);
        }
    }

    /// <summary>A replay of the log that missed a record would publish twice.</summary>
    private async Task WriteIdempotencyKeysAsync()
    {
        var queue = await OpenAsync("once");
        for (var attempt = 0; attempt < 2; attempt++)
        {
            await queue.PublishAsync(Utf8("once"), new() { IdempotencyKey = $"{prefix}/small" }, limit);
            await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[40], default, new() { IdempotencyKey = $"{prefix}/large" }, limit);
        }
    }

    /// <summary>Concurrent commands that share entries, some of them refused; acks with leases; and prefetched messages that went back.</summary>
    private async Task WriteBatchesAsync()
    {
        var queue = await OpenAsync("batches");
        await Task.WhenAll(Enumerable.Range(0, 8).SelectMany(Write));
        using var done = CancellationTokenSource.CreateLinkedTokenSource(limit);
        await queue.ProcessAsync((message, _) => message.Offset < 6 ? default : new(done.CancelAsync()), options: null, done.Token);

        IEnumerable<Task> Write(int i)
        {
            var key = Utf8($"{prefix}/order/{i / 2}");
            QueueOperation[] order =
            [
                QueueOperation.Expect(key, 0).In(queue.Group),
                QueueOperation.Put(key, key).In(queue.Group),
                QueueOperation.Enqueue(queue.Id, key),
            ];
            yield return session.Queues.Commands.ExecuteAsync(QueueCommand.Transact(order), limit).AsTask();
            yield return session.Keys.PutAsync($"{prefix}/hot", Utf8($"{i}"), cancellationToken: limit);
            yield return queue.PublishAsync(key, new() { IdempotencyKey = $"{prefix}/batched/{i}" }, limit).AsTask();
        }
    }

    /// <summary>The first message fills a queue of the second group, so the others wait in an outbox.</summary>
    private async Task WriteGroupsAsync()
    {
        var full = await session.Queues.Placed(QueuePlacement.In(s_second)).OpenAsync($"{prefix}/full", new(MessagesMax: 1), limit);
        await session
            .Queues.Transaction(new GroupId(1))
            .Publish(full, Utf8("delivered"))
            .Put($"{prefix}/sent", Utf8("1"))
            .CommitAsync(limit);
        await UntilAsync(async () => (await full.StatsAsync(limit)).Ready == 1);
        var more = session.Queues.Transaction(new GroupId(1)).Publish(full, Utf8("waiting 1")).Publish(full, Utf8("waiting 2"));
        await more.Put($"{prefix}/sent", Utf8("3")).CommitAsync(limit);
        var moved = await OpenAsync("moved");
        await PublishAsync(moved, 2);
        await session.Groups.SplitAsync(new GroupId(1), new() { Queues = [moved.Name] }, TimeSpan.FromMinutes(1), limit);
    }

    private async Task WriteCrawlsAsync()
    {
        var request = new CrawlRequest([FixtureSite.Url])
        {
            IgnoreRobots = true,
            Fetch = new() { AllowedNetworks = ["loopback"], Archive = true },
        };
        var done = await session.Crawls.StartAsync(request, limit);
        await UntilAsync(async () => await session.Crawls.StatusAsync(done, limit) is { HasEnded: true });
        var paused = await session.Crawls.StartAsync(request with { Delay = TimeSpan.FromHours(1) }, limit);
        await UntilAsync(async () => (await session.Crawls.StatusAsync(paused, limit)).Results == 1);
        await session.Crawls.PauseAsync(paused, limit);
    }

    /// <summary>Items, skipped links, the targets of a link check, and a paused crawl with its secrets and a waiting sitemap.</summary>
    private async Task WriteScrapesAsync()
    {
        var check = new CrawlRequest([FixtureSite.Url])
        {
            IgnoreRobots = true,
            CheckLinks = true,
            Fetch = new() { AllowedNetworks = ["loopback"], Archive = true },
        };
        var scrape = check with
        {
            CheckLinks = false,
            Exclude = ["/late"],
            Extract = new()
            {
                Each = "html",
                Fields = [new("title", "title"), new("links", "a::attr(href)") { IsList = true }],
                Parts = PageParts.Markdown,
            },
            Fetch = check.Fetch with
            {
                Sitemaps = true,
                Headers = [SiteHeader.Bearer(FixtureSite.Url, prefix)],
                GivenCookies = [new("127.0.0.1", "id", prefix)],
                UnverifiedHosts = ["127.0.0.1"],
                IgnoreRobotsTags = true,
            },
        };
        var queried = scrape with
        {
            Extract = new()
            {
                Fields = [new("path", "title::re(page (.*))"), new("json", "title::json($.absent)")],
                Parts = PageParts.Markdown,
                Favor = ContentFavor.Recall,
            },
        };
        foreach (var request in (CrawlRequest[])[check, scrape, queried])
        {
            var done = await session.Crawls.StartAsync(request, limit);
            await UntilAsync(async () => await session.Crawls.StatusAsync(done, limit) is { HasEnded: true });
        }

        var paused = await session.Crawls.StartAsync(
            scrape with
            {
                Seeds = [FixtureSite.Url + "robots.txt"],
                Delay = TimeSpan.FromHours(1),
            },
            limit
        );
        await UntilAsync(async () => (await session.Crawls.StatusAsync(paused, limit)).Results == 1);
        await session.Crawls.PauseAsync(paused, limit);
    }

    /// <summary>Anchors, fragments and a sign-out link, and a paused crawl with the options of levels 4 and 5 and a URL that is done.</summary>
    private async Task WriteRetriedCrawlAsync()
    {
        var request = new CrawlRequest([])
        {
            IgnoreRobots = true,
            AcceptedStatuses = [404],
            HostWait = TimeSpan.FromMinutes(1),
            Fetch = new()
            {
                AllowedNetworks = ["loopback"],
                Archive = true,
                GivenCookies = [new("127.0.0.1", "id", prefix)],
            },
        };
        var done = await session.Crawls.StartAsync(
            request with
            {
                Seeds = [FixtureSite.Url + "parts"],
                CheckLinks = true,
                CheckFragments = true,
            },
            limit
        );
        await UntilAsync(async () => await session.Crawls.StatusAsync(done, limit) is { HasEnded: true });
        CrawlSeed[] seeds =
        [
            new(FixtureSite.Url),
            new(FixtureSite.Url + "a")
            {
                IsDone = true,
                Depth = 1,
                Referrer = FixtureSite.Url,
            },
        ];
        var paused = await session.Crawls.StartWithAsync(
            request with
            {
                PageRequisites = true,
                Delay = TimeSpan.FromHours(1),
                Extract = new() { Fields = [new("title", "title")], Pages = ["/b"] },
            },
            seeds.ToAsyncEnumerable(),
            limit
        );
        await UntilAsync(async () => (await session.Crawls.StatusAsync(paused, limit)).Results == 1);
        await session.Crawls.PauseAsync(paused, limit);
    }

    private Task<MessageQueue> OpenAsync(string name, QueueOptions options = default) =>
        session.Queues.Placed(QueuePlacement.In(new GroupId(1))).OpenAsync($"{prefix}/{name}", options, limit);

    private async Task PublishAsync(MessageQueue queue, int count)
    {
        for (var i = 0; i < count; i++)
        {
            await queue.PublishAsync(Utf8($"{queue.Name} {i}"), cancellationToken: limit);
        }
    }

    private async Task<LeaseToken[]> LeaseAsync(MessageQueue queue, int count) =>
        [
            .. (await session.Queues.Commands.ExecuteAsync(QueueCommand.Lease(queue.Id, count, 70_000_000), limit)).Messages.Select(
                static message => message.Token
            ),
        ];

    private async Task ExecuteAsync(params QueueOperation[] operations)
    {
        if (await session.Queues.Commands.ExecuteAsync(QueueCommand.Transact(operations), limit) is { Status: not QueueStatus.Ok } reply)
        {
            throw new InvalidOperationException($"a transaction has failed: {reply.Status}");
        }
    }

    /// <summary>Its stack trace is fixed, so that a fixture has no paths of the computer that has recorded it.</summary>
    public sealed class DeclinedException() : IOException("declined")
    {
        public override string StackTrace => "at Shop.Pay()";
    }
}
