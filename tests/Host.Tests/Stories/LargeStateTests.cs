using Wetware.Core;
using Wetware.Host.Backup;

namespace Wetware.Host.Tests.Stories;

/// <summary>What operators do also works with a state whose snapshots refer to files of payloads.</summary>
public sealed class LargeStateTests : IDisposable
{
    private const int Messages = 350;

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task It_is_backed_up_sent_to_a_new_member_repaired_from_there_and_recovered()
    {
        var (options, backup) = (Options("first"), Path.Combine(_folder, "backup"));
        await using var first = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        var queue = await first.Session.Queues.OpenAsync("jobs", cancellationToken: Limit);
        await Task.WhenAll(Enumerable.Range(0, Messages).Select(i => queue.PublishAsync(Payload(i), default, Limit).AsTask()));
        await BackUpAsync(first, backup);
        Assert.Empty(Verifier.Verify(backup).Problems);

        var joining = Options("second") with { Join = [first.Addresses[0].ToString()] };
        await using (var second = await WetwareNode.StartAsync(joining, cancellationToken: Limit))
        {
            await RequireAllAsync(second);
            File.WriteAllText(Directory.GetFiles(Path.Combine(options.DataFolder, "log"), "*.part").Order().ElementAt(9), "damage");
            await Assert.ThrowsAnyAsync<WetwareException>(() => BackUpAsync(first, backup));
            await Assert.ThrowsAsync<RestartException>(() => first.Completion.WaitAsync(s_patience, Limit));
            Assert.Contains(".part", Assert.Single(Verifier.Verify(options.DataFolder).Problems), StringComparison.Ordinal);

            await using var repaired = await WetwareNode.StartAsync(options, cancellationToken: Limit);
            await RequireAllAsync(repaired);
            await BackUpAsync(repaired, backup);
        }

        using (var recovery = ClusterRecovery.Open(options.DataFolder, null, options.Namespace))
        {
            recovery.Run();
            Directory.Delete(recovery.KeptFolder!, recursive: true);
        }

        await using var recovered = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        await RequireAllAsync(recovered);
    }

    private static byte[] Payload(int number)
    {
        var payload = new byte[200_000];
        new Prng((ulong)number).Fill(payload.AsSpan(^1000));
        BitConverter.TryWriteBytes(payload, number);
        return payload;
    }

    private static async Task BackUpAsync(WetwareNode node, string path)
    {
        using var copy = await node.Session.OpenBackupAsync(cancellationToken: Limit);
        await using var file = File.Create(path);
        while (file.Position < copy.Bytes)
        {
            await file.WriteAsync(await copy.ReadAsync(file.Position, 1_000_000, Limit), Limit);
        }
    }

    private static async Task RequireAllAsync(WetwareNode node)
    {
        await node.WhenReadyAsync(Limit).WaitAsync(s_patience, Limit);
        var numbers = new List<int>();
        await foreach (var message in (await node.Session.Queues.OpenAsync("jobs", cancellationToken: Limit)).ScanAsync(0, false, Limit))
        {
            numbers.Add(BitConverter.ToInt32(message.Payload.Span));
            Assert.True(message.Payload.Span.SequenceEqual(Payload(numbers[^1])));
        }

        Assert.Equal(Enumerable.Range(0, Messages), numbers.Order());
    }

    private WetwareOptions Options(string name) =>
        WetwareOptions.Default with
        {
            DataFolder = Path.Combine(_folder, name),
            PayloadCacheBytes = 4 << 20,
            SnapshotBytesPerSecond = 1 << 30,
        };
}
