using System.Globalization;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Raft.Log;

namespace Wetware.Host.Platform.Storage;

/// <summary>
/// The data folder of a node: its identity, the remembered peers, and the log. One process at a time uses it. Only its user can read it.
/// Layout: <c>identity.pem</c> (PKCS #8), <c>peers</c> (a sample of the cluster, see pex.capnp), <c>revocations</c> (lines of
/// base64), <c>policy</c> (of the cluster), <c>alone</c> (when this node was last the only voter),
/// <c>security</c> (the security options, which a later start must not omit), <c>new</c> (see <see cref="FolderHistory"/>),
/// <c>restricted</c> (of earlier versions), <c>sequence</c> (the first gossip sequence number of the last
/// run), <c>superseded</c> (present once a recovery has replaced the cluster), <c>log/</c>, <c>blobs/</c>, <c>payloads/</c> (scratch files
/// of earlier versions, which a start deletes), <c>secret</c> (the automatic one, if the user has no writable home),
/// <c>.gitignore</c>, <c>lock</c>.
/// </summary>
internal sealed class DataFolder : IDisposable
{
    private const string LockName = "lock";
    private const string IgnoreName = ".gitignore";

    /// <summary>
    /// If the clock was set back, this run's gossip sequence numbers start this far after the start of the last run's. That is more than
    /// one run can use, including the numbers for topic messages.
    /// </summary>
    private const ulong SequenceStride = 1UL << 32;

    private readonly FileStream _lock;

    /// <summary>The content of the folder before this process opened it.</summary>
    private readonly HashSet<string> _before;

    /// <summary>The folders that this process created, the deepest first.</summary>
    private readonly IReadOnlyList<string> _created;
    private readonly Lock _changes = new();
    private bool _isReleased;
    private bool _forgetsNew;
    private bool _forgetsLog;

    private DataFolder(string path, FileStream held, HashSet<string> before, IReadOnlyList<string> created)
    {
        FullPath = path;
        _lock = held;
        _before = before;
        _created = created;
    }

    /// <summary>The absolute path of the folder.</summary>
    public string FullPath { get; }

    /// <summary>Whether other users can reach the files. Ask after <see cref="Close"/>, which corrects the modes if it can.</summary>
    public bool IsExposed => FolderModes.IsOpen(FullPath) && FolderModes.IsOpen(Path.Combine(FullPath, LockName));

    public string LogFolder => Path.Combine(FullPath, "log");

    public string BlobFolder => Path.Combine(FullPath, "blobs");

    public bool HasBlobs => Directory.Exists(BlobFolder);

    /// <summary>The files directly in this folder and directly in the log's folder.</summary>
    public IEnumerable<string> Files => Directory.EnumerateFiles(FullPath).Concat(Directory.EnumerateFiles(LogFolder));

    /// <summary>The default file for the node's key.</summary>
    public string IdentityFile => Path.Combine(FullPath, "identity.pem");

    /// <summary>Whether a node ran with this folder before.</summary>
    public bool WasUsed => _before.Contains(LogFolder);

    /// <summary>Whether the node has saved the cluster's policy, or has recorded that the cluster has no policy.</summary>
    public bool HasPolicy => File.Exists(PolicyFile);

    public bool HasRevocations => File.Exists(RevocationsFile);

    /// <summary>The damaged logs that were set aside. Only an operator deletes them.</summary>
    public string[] DamagedLogs => Directory.GetDirectories(FullPath, "log.damaged-*");

    private string SequenceFile => Path.Combine(FullPath, "sequence");

    /// <summary>The file with the remembered peers.</summary>
    public string PeersFile => Path.Combine(FullPath, "peers");

    private string AloneFile => Path.Combine(FullPath, "alone");

    private string PolicyFile => Path.Combine(FullPath, PolicyCopy.FileName);

    private string ProbeFile => Path.Combine(LogFolder, "probe");

    private string RevocationsFile => Path.Combine(FullPath, "revocations");

    /// <summary>The folders of an absolute path that do not exist, the deepest first.</summary>
    /// <exception cref="StorageException">A file is in the way.</exception>
    public static List<string> FindAbsent(string full)
    {
        var absent = new List<string>();
        for (var above = full; above is not null; above = Path.GetDirectoryName(above))
        {
            if (!Directory.Exists(above))
            {
                absent.Add(above);
            }

            // Report these cases explicitly, because .NET's own error messages for them are misleading.
            if (File.Exists(above))
            {
                throw new StorageException(
                    $"data folder {full}: {above} is a file, not a folder; choose another with --data (option DataFolder)"
                );
            }
        }

        return absent;
    }

    /// <summary>Opens the folder for this process. Creates it if it does not exist.</summary>
    /// <exception cref="StorageException">The folder cannot be created, written or locked, or another process uses it.</exception>
    public static DataFolder Open(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        var absent = FindAbsent(full);

        try
        {
            DiskSync.CreateFolder(full);
            var hadLock = File.Exists(Path.Combine(full, LockName));
            var held = PrivateFile.Hold(Path.Combine(full, LockName));
            if (FileLock.FindObstacle(held.SafeFileHandle) is { } obstacle)
            {
                held.Dispose();
                throw new StorageException(
                    $"data folder {full}: its file system takes no locks ({obstacle}), so a second node could destroy its data; "
                        + "move the folder to a local disk"
                );
            }

            // Listed only after taking the lock. Otherwise, the files of another process could be taken for those of this one.
            var before = Directory.EnumerateFileSystemEntries(full).Where(entry => hadLock || Path.GetFileName(entry) != LockName);
            return new DataFolder(full, held, before.ToHashSet(StringComparer.Ordinal), absent);
        }
        catch (IOException failure) when (StorageFault.IsHeld(failure))
        {
            throw new StorageException(
                $"data folder {full}: another process uses it; stop that process or choose another folder (--data, or DataFolder)",
                failure
            );
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new StorageException($"data folder {full}: {StorageFault.Explain(failure)}", failure);
        }
    }

    /// <summary>
    /// Removes the permissions of other users, and hides the folder from git. The folder itself stays as it is if it contains files that
    /// are not the node's, or is public like /tmp.
    /// The key file, which can be elsewhere, is left to the code that loads it.
    /// </summary>
    /// <returns>
    /// The number of files and folders that others could use, and why their permissions could not be changed, if that failed.
    /// </returns>
    public (int Count, string? Failure) Close()
    {
        string[] own =
        [
            LockName,
            IgnoreName,
            SecretFiles.Name,
            "peers",
            "sequence",
            "revocations",
            "policy",
            "restricted",
            "alone",
            "superseded",
            "security",
            "new",
            "log",
            "payloads",
            "blobs",
        ];
        var isShared =
            FolderModes.IsPublic(FullPath)
            || _before.Any(entry =>
                Path.ChangeExtension(entry, ".pem") != IdentityFile && !own.Append("programs").Contains(Path.GetFileName(entry))
            );
        if (!isShared)
        {
            HideFromGit();
        }

        // The .gitignore of a shared folder is the user's.
        var names = isShared ? own.Except([IgnoreName]) : own;
        var entries = names.Select(name => Path.Combine(FullPath, name)).Where(Path.Exists).ToList();
        entries.AddRange(entries.ToArray().SelectMany(FolderModes.Within));
        return FolderModes.Close(isShared ? entries : entries.Prepend(FullPath));
    }

    /// <summary>Keeps the node's key and data out of a repository around the folder, where the default data folder often is.</summary>
    private void HideFromGit()
    {
        var file = Path.Combine(FullPath, IgnoreName);
        try
        {
            if (!File.Exists(file))
            {
                PrivateFile.Write(file, "*\n");
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A node must start on a full disk. The next start tries again.
        }
    }

    /// <summary>Loads the remembered peers of the last run; null if there are none, or if the file is too large.</summary>
    /// <param name="error">Why an existing file cannot be read.</param>
    public byte[]? LoadPeers(out string? error)
    {
        error = null;
        try
        {
            var file = new FileInfo(PeersFile);
            if (file is { Exists: true, Length: > Wetware.Membership.Limits.PexFileBytesMax })
            {
                error = "too long";
            }

            return file.Exists && error is null ? File.ReadAllBytes(PeersFile) : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            error = StorageFault.Explain(failure);
            return null;
        }
    }

    /// <summary>
    /// Returns the first sequence number for this run's gossip records: the current time in microseconds. If the clock was set back, the
    /// number continues after those of the last run, because other members regard the record with the higher number as the newer one.
    /// </summary>
    /// <param name="now">The wall clock.</param>
    /// <param name="behind">How far the clock is behind the last start; zero if it is not.</param>
    public ulong NextSequence(DateTimeOffset now, out TimeSpan behind)
    {
        var time = (ulong)now.ToUnixTimeMilliseconds() * 1000;
        var last = File.Exists(SequenceFile) && ulong.TryParse(File.ReadAllText(SequenceFile), out var stored) ? stored : 0;
        behind = last > time ? TimeSpan.FromMicroseconds(last - time) : TimeSpan.Zero;
        var next = last >= time ? last + SequenceStride : time;
        SaveSequence(next.ToString(CultureInfo.InvariantCulture));
        return next;
    }

    /// <summary>Saves the gossip sequence number. On a full disk, the file is overwritten in place, which needs no free space.</summary>
    private void SaveSequence(string number)
    {
        try
        {
            PrivateFile.Write(SequenceFile, number);
        }
        catch (Exception failure) when (failure is IOException or StorageException && File.Exists(SequenceFile))
        {
            using var file = File.OpenHandle(SequenceFile, FileMode.Open, FileAccess.Write);
            RandomAccess.Write(file, System.Text.Encoding.ASCII.GetBytes(number), 0);
            DiskSync.SyncData(file, SequenceFile);
        }
    }

    /// <summary>The available and the total bytes of the folder's disk; null if the system does not report them.</summary>
    public (long Available, long Capacity)? MeasureSpace()
    {
        try
        {
            var drive = new DriveInfo(FullPath);
            return (drive.AvailableFreeSpace, drive.TotalSize);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Creates, syncs and deletes a small file. Returns false if that fails. Safe while the log is open.</summary>
    public bool TryProbe()
    {
        try
        {
            Change(() =>
            {
                PrivateFile.Write(ProbeFile, new byte[1]);
                File.Delete(ProbeFile);
            });
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or StorageException)
        {
            return false;
        }
    }

    /// <summary>Whether files can be written.</summary>
    /// <param name="needsRoom">Whether there must also be room for two segments of the log.</param>
    public bool CanWrite(bool needsRoom)
    {
        try
        {
            if (!TryProbe())
            {
                return false;
            }

            foreach (var file in Directory.GetFiles(LogFolder).Where(static file => Path.GetFileName(file) != LockName))
            {
                File.OpenHandle(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete).Dispose();
            }

            return !needsRoom || new DriveInfo(FullPath).AvailableFreeSpace > 2L * LogLimits.SegmentBytesDefault;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or StorageException)
        {
            return false;
        }
    }

    /// <summary>
    /// How long ago <see cref="SaveAlone"/> was last called. <c>TimeSpan.MaxValue</c> if it never was, or if the saved time is in the
    /// future.
    /// </summary>
    public TimeSpan LastAlone(DateTimeOffset now)
    {
        try
        {
            var saved = DateTimeOffset.FromUnixTimeSeconds(long.Parse(File.ReadAllText(AloneFile), CultureInfo.InvariantCulture));
            return now >= saved ? now - saved : TimeSpan.MaxValue;
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or FormatException or OverflowException or ArgumentException)
        {
            return TimeSpan.MaxValue;
        }
    }

    /// <summary>Records that the node is the only voter now. If that fails, the next start takes a few seconds longer.</summary>
    public void SaveAlone(DateTimeOffset now)
    {
        try
        {
            Change(() => PrivateFile.Write(AloneFile, now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture)));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or StorageException)
        {
            // Ignore the failure. The next start only takes a few seconds longer.
        }
    }

    /// <summary>Renames the closed log, so that the node starts without one.</summary>
    /// <returns>Its new path.</returns>
    public string SetLogAside(DateTimeOffset now)
    {
        var kept = $"{LogFolder}.damaged-{now.UtcDateTime.ToString("yyyyMMddTHHmmssZ", CultureInfo.InvariantCulture)}";
        // Count the renamed log as content from before this start. Otherwise, if this start fails, ForgetNew would remove it as a new file.
        _before.Add(kept);
        DiskSync.Rename(LogFolder, kept);
        return kept;
    }

    /// <summary>A log that a repair or a recovery has set aside, and that still has files; null if none is found.</summary>
    public string? FindOldLog()
    {
        try
        {
            return Array.Find(Directory.GetDirectories(FullPath, "log.*-*"), static old => Directory.EnumerateFiles(old).Any());
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Saves the peers for the next start.</summary>
    public void SavePeers(byte[] peers) => Change(() => PrivateFile.Write(PeersFile, peers));

    /// <summary>Loads the revocations that this node knew. They are signed, so the caller must check them.</summary>
    /// <exception cref="StorageException">The file cannot be read. Without it, the node could accept a revoked peer.</exception>
    public IReadOnlyList<byte[]> LoadRevocations()
    {
        try
        {
            return File.Exists(RevocationsFile) ? [.. File.ReadAllLines(RevocationsFile).Select(Convert.FromBase64String)] : [];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new StorageException($"{RevocationsFile}: {StorageFault.Explain(failure)}; restore or remove it", failure);
        }
    }

    /// <summary>Loads the cluster's policy as this node last knew it; null if it knew none, or the file is damaged.</summary>
    public string? LoadPolicy() =>
        File.Exists(PolicyFile) ? PolicyCopy.Open(System.Text.Encoding.UTF8.GetString(File.ReadAllBytes(PolicyFile))) : null;

    /// <summary>Saves the cluster's policy for the next start.</summary>
    public void SavePolicy(string text) => Change(() => PrivateFile.Write(PolicyFile, PolicyCopy.Seal(text)));

    /// <summary>Saves all known revocations for the next start, durably.</summary>
    public void SaveRevocations(IEnumerable<ReadOnlyMemory<byte>> revocations) =>
        Change(() =>
            PrivateFile.Write(RevocationsFile, string.Join('\n', revocations.Select(static one => Convert.ToBase64String(one.Span))))
        );

    /// <summary>Makes <see cref="Dispose"/> remove the log. Only for a log that contains no client data.</summary>
    public void ForgetLog() => _forgetsLog = true;

    /// <summary>
    /// Makes <see cref="Dispose"/> remove all new files, and the folder if it is new. So a first start that failed can be repeated as if
    /// nothing had happened.
    /// </summary>
    public void ForgetNew() => _forgetsNew = true;

    /// <summary>Exempts a file from <see cref="ForgetNew"/>.</summary>
    public void Keep(string file) => _before.Add(file);

    /// <summary>
    /// Runs an action that changes files of the folder. <see cref="Dispose"/> waits for the action. Safe for concurrent use.
    /// </summary>
    /// <exception cref="IOException">The folder is disposed, so it may belong to another node.</exception>
    public void Change(Action change)
    {
        lock (_changes)
        {
            if (_isReleased)
            {
                throw new IOException("the node has stopped");
            }

            change();
        }
    }

    public void Dispose()
    {
        lock (_changes)
        {
            _isReleased = true;
        }

        if (_forgetsLog)
        {
            Remove([LogFolder, AloneFile], isWhole: true);
        }

        if (_forgetsNew)
        {
            Remove(
                Directory
                    .EnumerateFileSystemEntries(FullPath)
                    .Where(entry => !_before.Contains(entry) && Path.GetFileName(entry) != LockName),
                isWhole: true
            );
        }

        _lock.Dispose();
        if (_forgetsNew)
        {
            // The lock file is removed last, so that no other process can open the folder in the meantime.
            Remove(new[] { Path.Combine(FullPath, LockName) }.Where(file => !_before.Contains(file)), isWhole: true);
            Remove(_created, isWhole: false);
        }
    }

    /// <summary>Deletes the scratch files in which earlier versions kept copies of payloads.</summary>
    public void RemoveScratch()
    {
        var scratch = Path.Combine(FullPath, "payloads");
        Remove(WasUsed && Directory.Exists(scratch) ? Directory.GetDirectories(scratch, "????????.???") : [], isWhole: true);
    }

    /// <summary>Removes files and folders in order. It stops silently at the first error.</summary>
    private static void Remove(IEnumerable<string> entries, bool isWhole)
    {
        try
        {
            foreach (var entry in entries)
            {
                if (Directory.Exists(entry))
                {
                    Directory.Delete(entry, recursive: isWhole);
                }
                else
                {
                    File.Delete(entry);
                }
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The folder stays if others have added files to it.
        }
    }
}
