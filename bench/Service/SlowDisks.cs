namespace Wetware.Bench.Service;

/// <summary>Lengthens and counts the syncs of each of three servers while they run, by a library that they preload.</summary>
internal sealed class SlowDisks
{
    /// <summary>The offsets of the fields that follow the delay in a server's file; see slow-sync.c.</summary>
    private const int CountsAt = 4;
    private const int SyncsAt = 8;

    private readonly string _folder;
    private readonly string _library;

    public SlowDisks(string folder)
    {
        _folder = folder;
        _library = CSource.Compile("slow-sync", folder, "-shared", "-fPIC");
        for (var server = 0; server < Deployment.Copies; server++)
        {
            File.WriteAllBytes(FileOf(server), new byte[SyncsAt + sizeof(long)]);
        }
    }

    /// <summary>The variables with which a server must start.</summary>
    public Dictionary<string, string> EnvironmentOf(int server) =>
        new(StringComparer.Ordinal) { ["LD_PRELOAD"] = _library, ["SYNC_DELAY_FILE"] = FileOf(server) };

    /// <summary>Sets the least time of a sync, for all servers but one if <c>except</c> is given.</summary>
    public void Set(TimeSpan time, int? except = null)
    {
        for (var server = 0; server < Deployment.Copies; server++)
        {
            Write(server, offset: 0, server == except ? 0 : (int)time.TotalMicroseconds);
        }
    }

    /// <summary>Runs something, and counts the syncs of all servers meanwhile.</summary>
    public async Task<(T Result, long Syncs)> CountAsync<T>(Func<Task<T>> run)
    {
        var before = SetCounting(isOn: true);
        var result = await run();
        return (result, SetCounting(isOn: false) - before);
    }

    /// <returns>The syncs that have been counted so far.</returns>
    private long SetCounting(bool isOn)
    {
        var syncs = 0L;
        for (var server = 0; server < Deployment.Copies; server++)
        {
            Write(server, CountsAt, isOn ? 1 : 0);
            syncs += BitConverter.ToInt64(File.ReadAllBytes(FileOf(server)), SyncsAt);
        }

        return syncs;
    }

    private void Write(int server, int offset, int value)
    {
        using var file = File.OpenHandle(FileOf(server), FileMode.Open, FileAccess.Write);
        RandomAccess.Write(file, BitConverter.GetBytes(value), offset);
    }

    private string FileOf(int server) => Path.Combine(_folder, $"delay-{server}");
}
