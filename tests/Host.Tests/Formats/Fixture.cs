using Wetware.Formats;

namespace Wetware.Host.Tests.Formats;

/// <summary>An unpacked archive of <c>tests/Formats</c>, in a temporary folder.</summary>
internal sealed class Fixture : IDisposable
{
    private readonly string _source;

    public Fixture(int format, string archive)
    {
        _source = Path.Combine(Root, $"format-{format}");
        FixtureArchive.Unpack(Path.Combine(_source, archive + ".tar.br"), Folder);
    }

    /// <summary>The formats that have a fixture.</summary>
    public static IEnumerable<int> Formats =>
        Directory
            .GetDirectories(Root, "format-*")
            .Select(static path => int.Parse(path.Split('-')[^1], System.Globalization.CultureInfo.InvariantCulture))
            .Order();

    public string Folder { get; } = Directory.CreateTempSubdirectory("ww-format-").FullName;

    private static string Root => Path.Combine(AppContext.BaseDirectory, "Formats");

    /// <summary>A list that the release of the format has written.</summary>
    public string[] Expected(string list) => File.ReadAllLines(Path.Combine(_source, list + ".txt"));

    public void Dispose() => Directory.Delete(Folder, recursive: true);
}
