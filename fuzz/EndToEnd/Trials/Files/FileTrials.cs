using Wetware.Core.Files;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Fuzz.EndToEnd.Trials.Files;

/// <summary>
/// Each operation on real files that promises durability, followed at once by a power failure that loses all else. In a node, a later sync
/// often covers for a missing one.
/// </summary>
internal static class FileTrials
{
    private const int Bytes = 4_096;

    private static FileSystem Disk => OsProcess.Current.Computer.Disk;

    public static Task SmallFilesAsync(Trial trial)
    {
        Disk.LosesAllUnsynced = true;
        File.WriteAllText("unsynced", "x");
        CutPower();
        Expect.That(!File.Exists("unsynced"));

        DiskSync.CreateFolder("a/b");
        CutPower();
        foreach (
            var content in (byte[][])
                [
                    [1],
                    [2, (byte)trial.Between(0, 255)],
                ]
        )
        {
            AtomicFile.Write("a/b/file", file => file.Write(content));
            CutPower();
            Expect.InOrder(content, File.ReadAllBytes("a/b/file"));
        }

        DiskSync.Rename("a/b", "a/c");
        CutPower();
        Expect.That(File.Exists("a/c/file"));
        return Task.CompletedTask;
    }

    public static async Task LogFilesAsync(Trial trial)
    {
        Disk.LosesAllUnsynced = true;
        foreach (var isDirect in (bool[])[true, false])
        {
            Disk.HasDirectWrites = isDirect;
            var files = new DiskFileSystem($"log-{isDirect}");
            await CheckAsync(trial, files);
            await CheckAsync(trial, new Ballast(files, pieceBytes: 1 << 20));
        }
    }

    private static async Task CheckAsync(Trial trial, IFileSystem files)
    {
        var memory = new AlignedBytes(Bytes);
        Check(file => file.WriteDurably(memory.Slice(0, Bytes), 0), Bytes);
        Check(file => file.WriteDurably(memory.Slice(0, 100), 0), 100);
        CheckSynced(file => file.WriteAt(memory.Slice(0, Bytes), 0));
        CheckSynced(file => file.WriteThrottled(memory.Slice(0, Bytes), 0));
        CheckSynced(file => file.WriteUncached(memory.Slice(0, Bytes), 0, isThrottled: false));

        files.Rename("file", "renamed");
        files.SyncFolder();
        CutPower();
        Expect.Same(["renamed"], files.List());

        // A large file is freed in steps after its deletion. If the deletion is lost, the file must be whole.
        using (var file = files.Open("renamed"))
        {
            file.WriteDurably([1], DeletedFile.LargeBytes);
        }

        files.Delete("renamed");
        await Task.Delay(1_000);
        CutPower();
        Expect.Same([], files.List());

        void CheckSynced(Action<IFile> write) => Check(write + (static file => file.Sync()), Bytes);

        void Check(Action<IFile> write, int bytes)
        {
            memory.Slice(0, Bytes).Fill((byte)trial.Between(1, 255));
            using (var file = files.Create("file", Bytes))
            {
                files.SyncFolder();
                write(file);
            }

            CutPower();
            using var found = files.Open("file");
            var read = new byte[Bytes];
            Expect.That(read.AsSpan(0, found.ReadAt(read, 0)).SequenceEqual(memory.Slice(0, bytes)));
        }
    }

    private static void CutPower() => Disk.Crash(ref Kernel.Current.Random);
}
