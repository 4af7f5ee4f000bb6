using System.IO.Compression;
using static Compare.Case;

namespace Compare;

internal static class FileCases
{
    private const string Tea = "out/tea";

    public static void Run()
    {
        File.WriteAllText(Tea, "tea");
        Sharing();
        Do(() => File.Copy(Tea, Tea, overwrite: true));
        Do(() => File.Copy(Tea, "out/copy"));
        Do(() => File.Copy(Tea, "out/copy"));
        Do(() => File.Move(Tea, "out/copy"));
        Do(() => File.AppendAllText("out/copy", " and milk"));
        Do(() => File.Replace("out/copy", Tea, "out/backup"));
        Show(() => (File.ReadAllText(Tea), File.ReadAllText("out/backup"), File.Exists("out/copy")));
        Do(() => File.Create("out/scratch", 1, FileOptions.DeleteOnClose).Dispose());
        Do(() => File.OpenHandle("out/large", FileMode.CreateNew, FileAccess.Write, preallocationSize: 1000).Dispose());
        Show(() => new FileInfo("out/large").Length);
        Do(() => File.Open("out", FileMode.Open, FileAccess.Read).Dispose());
        Do(() => File.Open("out/absent", FileMode.Open).Dispose());
        Do(() => File.ReadAllText("out/absent/file"));
        Do(() =>
            Directory.CreateDirectory(
                "out/open",
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.OtherRead
            )
        );
        Do(() => File.WriteAllText("out/open/.hidden", "zipped"));
        Show(() => (File.GetAttributes("out/open/.hidden"), File.GetAttributes("out/open")));
        Do(() => ZipFile.CreateFromDirectory("out/open", "out/zip"));
        Do(() => ZipFile.ExtractToDirectory("out/zip", "out/unzipped"));
        Show(() => File.ReadAllText("out/unzipped/.hidden"));
        Show(() => string.Join(' ', Directory.GetFileSystemEntries("out", "*", SearchOption.AllDirectories).Order()));
    }

    private static void Sharing()
    {
        Func<IDisposable>[] opens =
        [
            () => new FileStream(Tea, FileMode.Open, FileAccess.ReadWrite, FileShare.None),
            () => new FileStream(Tea, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite),
            () => File.OpenHandle(Tea, share: FileShare.None),
            () => File.Open(Tea, FileMode.Open),
            () => File.OpenRead(Tea),
            () => File.OpenWrite(Tea),
            () => File.AppendText(Tea),
        ];
        foreach (var (first, hold) in opens.Index())
        {
            using var held = hold();
            foreach (var (second, open) in opens.Index())
            {
                Do(() => open().Dispose(), $"open {second} during {first}");
            }

            Do(() => File.Create(Tea).Dispose());
        }

        Show(() => File.ReadAllText(Tea));
    }
}
