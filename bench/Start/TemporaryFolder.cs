using System.Globalization;

namespace Wetware.Bench.Start;

/// <summary>A temporary folder with a folder for each node. Disposing it deletes them all.</summary>
internal sealed class TemporaryFolder : IDisposable
{
    private readonly string _path = Directory.CreateTempSubdirectory("ww-start-").FullName;
    private int _taken;

    /// <summary>Returns a new path in it.</summary>
    public string Take() => Path.Combine(_path, _taken++.ToString(CultureInfo.InvariantCulture));

    public void Dispose() => Directory.Delete(_path, recursive: true);
}
