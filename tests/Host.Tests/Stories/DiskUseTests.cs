using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Stories;

[Long]
public sealed class DiskUseTests : IDisposable
{
    private const long SegmentBytes = 64 << 20;
    private const long SmallFilesBytes = 1 << 20;

    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private long DiskBytes => new DirectoryInfo(_folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(BytesOf);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task An_idle_node_that_is_started_six_times_keeps_one_small_segment()
    {
        for (var start = 0; start < 6; start++)
        {
            await using var node = await StartAsync();
            await node.WhenReadyAsync(Limit);
            var isAmple = new DriveInfo(_folder).AvailableFreeSpace > 64 * SegmentBytes;
            await UntilDiskHoldsAsync((isAmple ? SegmentBytes / 16 : SegmentBytes) + SmallFilesBytes);
        }
    }

    [Fact]
    public async Task The_log_of_few_large_commands_is_compacted_by_their_bytes()
    {
        await using var node = await StartAsync();
        var queues = node.Session.Queues;
        var options = QueueOptions.Default with { MessagesMax = 4 };
        var queue = (await queues.Commands.ExecuteAsync(QueueCommand.CreateQueue("t", options), Limit)).Queue;
        var payload = new byte[QueueLimits.InlineBytesMax];

        // All commands except four are refused. They increase the log, but not the state.
        for (var i = 0; i < 1000; i++)
        {
            new Prng((ulong)i).Fill(payload);
            await queues.Commands.ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(queue, payload)), Limit);
            Assert.True(DiskBytes < 5 * SegmentBytes, $"{DiskBytes} bytes after {i} commands");
        }

        await UntilDiskHoldsAsync((2 * SegmentBytes) + (5 * QueueLimits.InlineBytesMax) + SmallFilesBytes);
    }

    private Task<WetwareNode> StartAsync() =>
        WetwareNode.StartAsync(WetwareOptions.Default with { DataFolder = _folder }, cancellationToken: Limit);

    /// <summary>The size of a file; zero if the node has deleted it.</summary>
    private static long BytesOf(FileInfo file)
    {
        try
        {
            return file.Length;
        }
        catch (FileNotFoundException)
        {
            return 0;
        }
    }

    /// <summary>Waits until files were deleted, because there is no signal for this.</summary>
    private Task UntilDiskHoldsAsync(long bytesMax) =>
        Eventually.TrueAsync(() => DiskBytes <= bytesMax, () => $"{DiskBytes} bytes, not {bytesMax}");
}
