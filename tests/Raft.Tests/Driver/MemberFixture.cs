using System.Buffers;
using System.Collections.Concurrent;
using System.Formats.Tar;
using System.IO.Compression;
using System.IO.Pipelines;
using Wetware.Raft.Driver;

namespace Wetware.Raft.Tests.Driver;

/// <summary>
/// The folders of a group with snapshots, a change of its members, and logs that end differently. It uses only the public API, so that it
/// can be compiled against each release.
/// </summary>
internal sealed class MemberFixture(string folder) : IAsyncDisposable
{
    /// <summary>The commands are the numbers from 1 to this one.</summary>
    public const int Commands = 25;

    private readonly ConcurrentDictionary<string, (RaftMember Member, Journal Journal)> _running = new(StringComparer.Ordinal);

    public RaftMember this[string name] => _running[name].Member;

    /// <summary>The group begins as a, b and c. Then d replaces c, and b misses the last commands.</summary>
    public async Task RecordAsync(string archive)
    {
        string[] founders = ["a", "b", "c"];
        await Task.WhenAll(founders.Select(name => StartAsync(name, founders)));
        await ProposeAsync(1, 12);
        await StartAsync("d");
        await this["a"].AddMemberAsync("d");
        await this["a"].RemoveMemberAsync("c");
        await StopAsync("c");
        Directory.Delete(Path.Combine(folder, "c"), recursive: true);
        await ProposeAsync(13, 18);
        await StopAsync("b");
        await ProposeAsync(19, Commands);
        await DisposeAsync();
        await using var packed = new BrotliStream(File.Create(archive), CompressionLevel.Optimal);
        await TarFile.CreateFromDirectoryAsync(folder, packed, includeBaseDirectory: false);
    }

    public async Task UnpackAsync(string archive)
    {
        await using var packed = new BrotliStream(File.OpenRead(archive), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(packed, folder, overwriteFiles: false);
    }

    public async Task StartAsync(string name, params string[] members)
    {
        var journal = new Journal();
        var options = new RaftMemberOptions
        {
            Folder = Path.Combine(folder, name),
            Address = name,
            Members = members,
            Connect = ConnectAsync,
            SnapshotEvery = 10,
            Timeout = TimeSpan.FromMinutes(2),
        };
        _running[name] = (await RaftMember.StartAsync(journal, options), journal);
    }

    public async Task<int[]> ReadAsync(string name) => await this[name].ReadAsync(_running[name].Journal.Numbers.ToArray);

    public async Task ProposeAsync(int first, int last)
    {
        for (var number = first; number <= last; number++)
        {
            await this["a"].ProposeAsync(BitConverter.GetBytes(number));
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_running.Keys.Select(StopAsync));

    private async Task StopAsync(string name)
    {
        await this[name].DisposeAsync();
        _running.TryRemove(name, out _);
    }

    private Task<IDuplexPipe> ConnectAsync(string name, CancellationToken cancellationToken)
    {
        if (!_running.TryGetValue(name, out var peer))
        {
            throw new IOException("it is down");
        }

        var (there, back) = (new Pipe(), new Pipe());
        _ = peer.Member.ServeAsync(new Duplex(there.Reader, back.Writer), CancellationToken.None);
        return Task.FromResult<IDuplexPipe>(new Duplex(back.Reader, there.Writer));
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class Journal : IStateMachine
    {
        public List<int> Numbers { get; } = [];

        public void Apply(ReadOnlySpan<byte> command, IBufferWriter<byte> reply) => Numbers.Add(BitConverter.ToInt32(command));

        public void Save(Stream output) => Numbers.ForEach(number => output.Write(BitConverter.GetBytes(number)));

        public void Load(Stream input)
        {
            using var bytes = new MemoryStream();
            input.CopyTo(bytes);
            Numbers.Clear();
            Numbers.AddRange(bytes.ToArray().Chunk(sizeof(int)).Select(number => BitConverter.ToInt32(number)));
        }
    }
}
