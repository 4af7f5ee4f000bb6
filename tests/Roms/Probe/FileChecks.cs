namespace Probe;

/// <summary>Needs the empty, writable folder <c>out</c>, and the read-only folder <c>/in</c> with the file <c>tea.txt</c>.</summary>
internal static class FileChecks
{
    public static async Task RunAsync()
    {
        Check.Equal("tea\n", await File.ReadAllTextAsync("/in/tea.txt"));
        Check.Throws<UnauthorizedAccessException>(static () => File.WriteAllText("/in/tea.txt", ""));
        Check.Throws<UnauthorizedAccessException>(static () => File.WriteAllText("/in/new.txt", ""));
        Check.Throws<UnauthorizedAccessException>(static () => File.Delete("/in/tea.txt"));
        Check.Throws<FileNotFoundException>(static () => File.ReadAllText("/in/absent"));
        Check.Throws<UnauthorizedAccessException>(static () => File.ReadAllText("/input/tea.txt"));
        Check.Throws<UnauthorizedAccessException>(static () => File.WriteAllText("/elsewhere", ""));
        Check.That(Directory.Exists("/") && !Directory.Exists("/i") && !File.Exists("/etc/passwd"));

        Directory.CreateDirectory("out/a/b");
        File.WriteAllText("out/a/é.txt", "one");
        await File.AppendAllTextAsync("/out/a/é.txt", " two");
        Check.Throws<IOException>(static () => File.Open("out/a/é.txt", FileMode.CreateNew));
        File.Copy("out/a/é.txt", "out/copy");
        File.Move("out/copy", "out/a/b/moved");
        Check.That(!File.Exists("out/copy"));
        using (var file = File.Open("out/a/b/moved", FileMode.Open))
        {
            file.Seek(4, SeekOrigin.Begin);
            file.Write("TWO!"u8);
            file.SetLength(6);
            file.Flush(flushToDisk: true);
        }

        var time = new DateTime(2020, 2, 3, 4, 5, 6, 789, DateTimeKind.Utc);
        File.SetLastWriteTimeUtc("out/a/b/moved", time);
        Check.Equal((6L, time), (new FileInfo("out/a/b/moved").Length, File.GetLastWriteTimeUtc("out/a/b/moved")));
        File.CreateSymbolicLink("out/link", "a/b/moved");
        Check.Equal(("a/b/moved", "one TW"), (new FileInfo("out/link").LinkTarget, File.ReadAllText("out/link")));

        // More entries than fit in one buffer, and more files than can be open at once.
        Environment.CurrentDirectory = "out/a/b";
        Check.Equal("/out/a/b", Environment.CurrentDirectory);
        var names = Enumerable.Range(0, 1500).Select(static number => $"{number}{new string('x', number % 250)}").ToList();
        names.ForEach(static name => File.WriteAllText(name, name));
        Check.That(
            Directory
                .GetFiles("..", "*", SearchOption.AllDirectories)
                .Select(Path.GetFileName)
                .Order()
                .SequenceEqual(names.Append("moved").Append("é.txt").Order())
        );
        Environment.CurrentDirectory = "/";
        Check.Throws<IOException>(static () => Directory.Delete("out/a"));
        Directory.Move("out/a", "out/c");
        Directory.Delete("out/c", recursive: true);
        File.Delete("out/link");
        Check.Equal("", string.Concat(Directory.GetFileSystemEntries("out")));
        File.Copy("/in/tea.txt", "out/result");
    }
}
