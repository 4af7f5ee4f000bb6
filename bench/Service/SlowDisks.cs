namespace Wetware.Bench.Service;

/// <summary>Lengthens the syncs of each of three servers while they run, by a library that they preload.</summary>
internal sealed class SlowDisks
{
    private readonly string _folder;
    private readonly string _library;

    public SlowDisks(string folder)
    {
        _folder = folder;
        _library = CSource.Compile("slow-sync", folder, "-shared", "-fPIC");
        Set(TimeSpan.Zero);
    }

    /// <summary>The variables with which a server must start.</summary>
    public Dictionary<string, string> EnvironmentOf(int server) =>
        new(StringComparer.Ordinal) { ["LD_PRELOAD"] = _library, ["SYNC_DELAY_FILE"] = FileOf(server) };

    /// <summary>Sets the least time of a sync, for all servers but one if <c>except</c> is given.</summary>
    public void Set(TimeSpan time, int? except = null)
    {
        for (var server = 0; server < Deployment.Copies; server++)
        {
            using var file = File.OpenHandle(FileOf(server), FileMode.OpenOrCreate, FileAccess.Write);
            RandomAccess.Write(file, BitConverter.GetBytes(server == except ? 0 : (int)time.TotalMicroseconds), fileOffset: 0);
        }
    }

    private string FileOf(int server) => Path.Combine(_folder, $"delay-{server}");
}
