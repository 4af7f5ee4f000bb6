using Wetware.Core;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// The parts in a log's folder: files that never change, and that state machines and their snapshots share. A file is deleted in the
/// background when its last user has released it. Opening the log deletes the parts to which no snapshot refers. Safe for concurrent use.
/// </summary>
internal sealed class PartStore
{
    private readonly IFileSystem _files;

    // Never held during disk I/O, because the Raft loop takes this lock.
    private readonly Lock _gate = new();

    private readonly Dictionary<ulong, int> _users = [];
    private readonly Dictionary<string, List<PartReference>> _snapshots = [with(StringComparer.Ordinal)];
    private readonly Dictionary<ulong, PartReference> _known = [];
    private readonly Dictionary<string, DamagedFile> _damaged = [with(StringComparer.Ordinal)];
    private readonly Queue<ulong> _unused = new();
    private HashSet<ulong> _unverified = [];
    private ulong _last;
    private bool _isDeleting;
    private bool _isCompacting;
    private long _detachedBytes;

    /// <summary>Creates a store in an empty folder. An open log already has a store.</summary>
    public PartStore(IFileSystem files)
    {
        _files = files;
        Files = new PartFiles(files);
    }

    /// <summary>
    /// Called on any thread with the reason, when a part or a snapshot turns out to be damaged. If this callback is set, damage also
    /// creates a marker file, so that <see cref="IsSuspect"/> is true when the log is next opened.
    /// </summary>
    public Action<string>? Damaged { get; set; }

    /// <summary>
    /// Whether a part was missing when the log was opened, or an earlier run has found damage. Then snapshots should be verified.
    /// </summary>
    public bool IsSuspect { get; private set; }

    /// <summary>
    /// Whether a snapshot needs a file that was reported as damaged. Damaged files that no snapshot needs are rebuilt at the next start.
    /// </summary>
    public bool IsSnapshotDamaged { get; private set; }

    /// <summary>The files that were reported as damaged since the last <see cref="Trust"/>, also those that are deleted by now.</summary>
    public IReadOnlyList<DamagedFile> DamagedFiles
    {
        get
        {
            lock (_gate)
            {
                return [.. _damaged.Values.Select(file => file with { Groups = GroupsOf(file.Name) })];
            }
        }
    }

    internal PartFiles Files { get; }

    /// <summary>
    /// The store of a log that this one replaces. A snapshot can refer to its parts, whose files then get a second name instead of a copy.
    /// </summary>
    internal PartStore? Predecessor { get; set; }

    /// <summary>Whether <see cref="Compact"/> still works in the background.</summary>
    internal bool IsCompacting => Volatile.Read(ref _isCompacting);

    /// <inheritdoc cref="SpacePlan.IsDeleting"/>
    internal bool IsDeleting => Volatile.Read(ref _isDeleting);

    /// <inheritdoc cref="SpacePlan.DetachedBytes"/>
    internal long DetachedBytes => Volatile.Read(ref _detachedBytes);

    /// <summary>Writes and syncs a new part. A read of the whole part verifies its checksum.</summary>
    /// <param name="bytes">At least one byte, and at most <see cref="LogLimits.PartBytesMax"/>.</param>
    /// <returns>The part. It stays until it is disposed of and no snapshot refers to it.</returns>
    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="DiskFullException">There is no room.</exception>
    public IStoredBytes Write(ReadOnlySpan<byte> bytes) => Write(bytes, logged: []);

    /// <summary>
    /// Writes and syncs a new part. The ranges in <c>logged</c> are already stored in log segments, so the part can refer to those bytes
    /// instead of copying them.
    /// </summary>
    internal IStoredBytes Write(ReadOnlySpan<byte> bytes, ReadOnlySpan<LogExtent> logged)
    {
        Invariant.Check(bytes.Length is > 0 and <= LogLimits.PartBytesMax);
        var reference = new PartReference(Interlocked.Increment(ref _last), bytes.Length, Crc32C.Of(bytes));
        lock (_gate)
        {
            _users.Add(reference.Number, 1);
        }

        try
        {
            Files.Write(reference, bytes, logged);
            lock (_gate)
            {
                _known.Add(reference.Number, reference);
            }

            return new Part(this, reference);
        }
        catch (Exception failure) when (failure is IOException or LogException or UnauthorizedAccessException)
        {
            Release([reference]);
            throw;
        }
    }

    /// <summary>
    /// Clears <see cref="IsSuspect"/> and the list of damaged files. Call it after the snapshots in use were verified or replaced.
    /// </summary>
    public void Trust()
    {
        lock (_gate)
        {
            (IsSuspect, IsSnapshotDamaged) = (false, false);
            _damaged.Clear();
        }

        Files.Change(() => _files.Delete(FileNames.Suspect));
    }

    /// <summary>
    /// Begins a pass that verifies the checksums of all parts. A part counts as verified once anyone has read it as a whole, from the disk.
    /// </summary>
    public void BeginScrub()
    {
        lock (_gate)
        {
            _unverified = [.. _known.Keys];
        }
    }

    /// <summary>
    /// Opens, one by one, the parts that are in use and that the current scrub pass has not verified. The caller disposes of each.
    /// </summary>
    public IEnumerable<IStoredBytes> OpenUnverified()
    {
        ulong[] numbers;
        lock (_gate)
        {
            numbers = [.. _unverified];
        }

        foreach (var number in numbers)
        {
            IStoredBytes? part;
            lock (_gate)
            {
                part = _unverified.Contains(number) && _known.TryGetValue(number, out var known) ? Open(known) : null;
            }

            if (part is not null)
            {
                yield return part;
            }
        }
    }

    /// <summary>Registers the parts that are in the folder when the log is opened, and which snapshots refer to them.</summary>
    /// <param name="names">All files.</param>
    /// <param name="snapshots">The parts of each snapshot; null for a snapshot whose list of parts is damaged.</param>
    /// <returns>The files that can be deleted.</returns>
    internal List<string> Load(IReadOnlyList<string> names, Dictionary<string, IReadOnlyList<PartReference>?> snapshots)
    {
        var present = PartFiles.NumbersIn(names);
        var unnamed = present.ToHashSet();
        _last = present.Append(_last).Max();

        IsSuspect = names.Contains(FileNames.Suspect);
        foreach (var (name, parts) in snapshots)
        {
            _snapshots[name] = [];
            foreach (var part in parts ?? [])
            {
                unnamed.Remove(part.Number);
                Use(name, part);
            }
        }

        // The parts of a damaged snapshot are unknown, so it must be assumed to need any part.
        var damaged = snapshots.Keys.Where(name => snapshots[name] is null).ToList();
        foreach (var number in unnamed)
        {
            damaged.ForEach(name => Use(name, new PartReference(number, 0, 0)));
        }

        return Files.Load(names, _users.Keys.ToDictionary(number => number, number => _known.GetValueOrDefault(number, new(number, 0, 0))));

        void Use(string snapshot, PartReference part)
        {
            _snapshots[snapshot].Add(part);
            _users[part.Number] = _users.GetValueOrDefault(part.Number) + 1;
            _last = Math.Max(_last, part.Number);
            IsSuspect |= !present.Contains(part.Number);
            if (part.Bytes > 0)
            {
                _known[part.Number] = part;
            }
        }
    }

    /// <summary>Keeps new parts from getting a number that a file still names. Called before <see cref="Load"/>.</summary>
    internal void Skip(ulong number) => _last = Math.Max(_last, number);

    /// <summary>For each part of another store, finds and holds one of the same length and checksum; the default if there is none.</summary>
    internal PartReference[] HoldSimilar(IReadOnlyList<PartReference> others)
    {
        var own = new Dictionary<PartReference, PartReference>();
        lock (_gate)
        {
            foreach (var part in _known.Values.Where(part => !IsDamaged(part)))
            {
                // The newest wins, because it may have been fetched in the place of a damaged one.
                var content = part with { Number = 0 };
                own[content] = own.GetValueOrDefault(content).Number > part.Number ? own[content] : part;
            }

            PartReference[] found = [.. others.Select(other => own.GetValueOrDefault(other with { Number = 0 }))];
            Hold(Array.FindAll(found, static part => part != default));
            return found;
        }
    }

    /// <summary>The parts that a snapshot holds.</summary>
    internal PartReference[] HeldFor(string snapshot)
    {
        lock (_gate)
        {
            return [.. _snapshots.GetValueOrDefault(snapshot) ?? []];
        }
    }

    /// <summary>Returns the reference for <c>bytes</c> if that object is a part of this store; otherwise null.</summary>
    internal PartReference? Find(IStoredBytes bytes) => bytes is Part part && part.Store == this ? part.Reference : null;

    /// <summary>Makes an undamaged part of the <see cref="Predecessor"/> one of this store; null if it needs a copy.</summary>
    internal IStoredBytes? TryAdopt(IStoredBytes bytes)
    {
        if (Predecessor?.Find(bytes) is not { } old || bytes.IsDamaged)
        {
            return null;
        }

        var reference = old with { Number = Interlocked.Increment(ref _last) };
        if (!Predecessor.Files.TryShare(old.Number, _files, reference.Number))
        {
            return null;
        }

        lock (_gate)
        {
            _users.Add(reference.Number, 1);
            _known.Add(reference.Number, reference);
        }

        return new Part(this, reference);
    }

    /// <summary>Whether the disk can give a file two names, which a successor needs in order to take parts without a copy.</summary>
    internal bool CanShare()
    {
        const string Probe = "link" + FileNames.Temporary;
        var isLinked = _files.TryLink(Path.Combine(_files.Name, FileNames.Identity), Probe);
        _files.Delete(Probe);
        return isLinked;
    }

    /// <summary>
    /// Gives each undamaged part of a retained segment a file of its own, which a successor can take. Each segment is deleted before the
    /// next is copied, so this needs the room of one.
    /// </summary>
    internal void DetachRetained()
    {
        foreach (var part in Files.Segments.PartsOf(areRetained: true))
        {
            _ = TryDetach(part);
        }
    }

    /// <summary>Opens another handle to a part. The caller must already have a reference to it.</summary>
    internal IStoredBytes Open(PartReference part)
    {
        Hold([part]);
        return new Part(this, part);
    }

    /// <summary>Adds a reference to each part, which keeps its file until <see cref="Release"/>.</summary>
    /// <exception cref="IOException">One of the parts has been released by all its users. Then no part is held.</exception>
    internal void Hold(IReadOnlyList<PartReference> parts)
    {
        lock (_gate)
        {
            if (!parts.All(part => _users.ContainsKey(part.Number)))
            {
                throw new IOException("a newer snapshot has replaced this one");
            }

            foreach (var part in parts)
            {
                _users[part.Number]++;
            }
        }
    }

    internal void Release(IReadOnlyList<PartReference> parts)
    {
        lock (_gate)
        {
            foreach (var (number, _, _) in parts)
            {
                Invariant.Check(_users.ContainsKey(number));
                if (--_users[number] == 0)
                {
                    _users.Remove(number);
                    _known.Remove(number);
                    _unused.Enqueue(number);
                }
            }

            if (_isDeleting || _unused.Count == 0)
            {
                return;
            }

            _isDeleting = true;
        }

        _ = _files.Start(DeleteUnused);
    }

    /// <summary>
    /// Keeps parts until a snapshot's file is deleted. If the file replaces one of the same name, the parts of both are kept, because
    /// either file may be there after a crash.
    /// </summary>
    internal void HoldFor(string snapshot, IReadOnlyList<PartReference> parts)
    {
        Hold(parts);
        lock (_gate)
        {
            _ = _snapshots.TryAdd(snapshot, []);
            _snapshots[snapshot].AddRange(parts);
        }
    }

    /// <summary>Whether a snapshot is registered here, so that its file should exist.</summary>
    internal bool HasSnapshot(string snapshot)
    {
        lock (_gate)
        {
            return _snapshots.ContainsKey(snapshot);
        }
    }

    /// <summary>Releases the parts that a snapshot held. Called when its file has been deleted.</summary>
    internal void ReleaseFor(string snapshot)
    {
        List<PartReference>? parts;
        lock (_gate)
        {
            _snapshots.Remove(snapshot, out parts);
        }

        Release(parts ?? []);
    }

    /// <summary>Lets a snapshot hold exactly the parts in <c>except</c>, which must be in use.</summary>
    internal void ReleaseFor(string snapshot, IReadOnlyList<PartReference> except)
    {
        List<PartReference>? before;
        lock (_gate)
        {
            Hold(except);
            before = _snapshots.GetValueOrDefault(snapshot);
            _snapshots[snapshot] = [.. except];
        }

        Release(before ?? []);
    }

    /// <summary>Reads from a part that the caller holds. A read of the whole part verifies it.</summary>
    /// <exception cref="LogFormatException">It is damaged or missing.</exception>
    internal void Read(PartReference part, long position, Span<byte> destination)
    {
        Invariant.Check(position >= 0 && position + destination.Length <= part.Bytes);
        var (name, trouble) = (FileNames.Part(part.Number), "is damaged");
        try
        {
            var read = Files.Read(part.Number, position, destination, fromDisk: destination.Length == part.Bytes && IsUnverified(part));
            var isRead = read == PartRead.Complete;
            if (isRead && destination.Length < part.Bytes)
            {
                return;
            }

            lock (_gate)
            {
                _unverified.Remove(part.Number);
            }

            if (isRead && Crc32C.Of(destination) == part.Checksum)
            {
                return;
            }
        }
        catch (IOException failure) when (failure is FileNotFoundException || NativeDisk.IsUnreadable(failure))
        {
            trouble = failure is FileNotFoundException ? "is missing" : "cannot be read";
        }
        catch (UnauthorizedAccessException failure)
        {
            throw new IOException(failure.Message, failure);
        }

        var reason = $"file {Files.Describe(part.Number)} of {_files.Name} {trouble}";
        Report(name, reason);
        throw new LogFormatException(reason);
    }

    /// <inheritdoc cref="IStoredBytes.TryReadUnverified"/>
    internal bool TryReadUnverified(PartReference part, long position, Span<byte> destination)
    {
        try
        {
            return Files.Read(part.Number, position, destination) != PartRead.Missing;
        }
        catch (IOException failure) when (failure is FileNotFoundException || NativeDisk.IsUnreadable(failure))
        {
            return false;
        }
        catch (UnauthorizedAccessException failure)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    /// <summary>
    /// Records that a part or a snapshot is damaged. If <see cref="Damaged"/> is set, it also creates the marker file behind
    /// <c>IsSuspect</c>, and calls that callback.
    /// </summary>
    internal void Report(string name, string reason)
    {
        lock (_gate)
        {
            if (!_damaged.TryGetValue(name, out var file))
            {
                _damaged.Add(name, file = new DamagedFile(name, reason) { CanBeRebuilt = GroupsOf(name).Count == 0 });
            }

            IsSnapshotDamaged |= !file.CanBeRebuilt;
        }

        if (Damaged is not { } damaged)
        {
            return;
        }

        try
        {
            Files.Create(FileNames.Suspect).Dispose();
        }
        catch (Exception failure) when (failure is IOException or LogException or UnauthorizedAccessException)
        {
            // Without the marker file, the next run finds the damage when it reads the file.
        }

        damaged(reason);
    }

    /// <summary>From now on, no file is created or deleted.</summary>
    public void Close() => Files.Close();

    /// <summary>
    /// Frees a mostly unused log segment that is kept only because some parts have their bytes in it. Each of those parts is copied to a
    /// file of its own, in the background. So one unconsumed message does not keep a whole segment on the disk. Call this method once a
    /// second.
    /// </summary>
    internal void Compact()
    {
        if (!IsCompacting)
        {
            BeginDetaching(Files.Segments.Look(), goesOn: true);
        }
    }

    /// <summary>Like <see cref="Compact"/>, but at once, and also for a mostly used segment, if a plan needs its room.</summary>
    internal void Reclaim(in SpacePlan plan)
    {
        if (!IsCompacting && !plan.IsDeleting)
        {
            BeginDetaching(Files.Segments.TakeWasteful(plan), goesOn: false);
        }
    }

    private void BeginDetaching(PartReference[] parts, bool goesOn)
    {
        if (parts.Length > 0)
        {
            _isCompacting = true;
            var first = (Parts: parts, GoesOn: goesOn);
            _ = _files.Start(() => Detach(first.Parts, first.GoesOn));
        }
    }

    /// <summary>The groups whose snapshots need a file.</summary>
    private List<GroupId> GroupsOf(string name)
    {
        var (groups, isPart) = (new List<GroupId>(), FileNames.TryPart(name, out var number));
        foreach (var (snapshot, parts) in _snapshots)
        {
            if (
                (isPart ? parts.Exists(one => one.Number == number) : snapshot == name)
                && FileNames.TrySnapshot(snapshot, out var group, out _, out _, out _)
            )
            {
                groups.Add(group);
            }
        }

        return groups;
    }

    private bool IsUnverified(PartReference part)
    {
        lock (_gate)
        {
            return _unverified.Contains(part.Number);
        }
    }

    private bool IsDamaged(PartReference part)
    {
        lock (_gate)
        {
            return _damaged.Count > 0 && _damaged.ContainsKey(FileNames.Part(part.Number));
        }
    }

    private void Detach(PartReference[] parts, bool goesOn)
    {
        while (parts.Length > 0)
        {
            parts = Array.TrueForAll(parts, TryDetach) && goesOn ? Files.Segments.Look() : [];
            Volatile.Write(ref _detachedBytes, 0);
        }

        Volatile.Write(ref _isCompacting, false);
    }

    /// <returns>
    /// False if the part could not be copied out of its segment. Damage has already been reported, and the log notices a full disk by
    /// itself.
    /// </returns>
    private bool TryDetach(PartReference reference)
    {
        IStoredBytes part;
        lock (_gate)
        {
            if (!_known.ContainsKey(reference.Number))
            {
                // The part is being deleted, or its size is unknown because only a damaged snapshot may refer to it.
                return !_users.ContainsKey(reference.Number);
            }

            part = Open(reference);
        }

        using (part)
        {
            try
            {
                var buffer = ByteArrays.Rent(reference.Bytes);
                part.Read(0, buffer.AsSpan(0, reference.Bytes));
                _detachedBytes += reference.Bytes;
                Files.Detach(reference.Number, buffer.AsSpan(0, reference.Bytes));
                ByteArrays.Return(buffer);
                return true;
            }
            catch (Exception failure) when (failure is IOException or LogException or UnauthorizedAccessException)
            {
                return false;
            }
        }
    }

    private void DeleteUnused()
    {
        while (TryTakeUnused(out var number))
        {
            try
            {
                Files.Delete(number);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // The next start deletes the file.
            }
        }
    }

    private bool TryTakeUnused(out ulong number)
    {
        lock (_gate)
        {
            return _isDeleting = _unused.TryDequeue(out number);
        }
    }

    /// <summary>A handle to a part, which keeps the part's file until it is disposed.</summary>
    private sealed class Part(PartStore store, PartReference reference) : IStoredBytes
    {
        private int _isDisposed;

        public PartStore Store => store;

        public PartReference Reference => reference;

        public long Length => reference.Bytes;

        ulong IStoredBytes.Sequence => reference.Number;

        public bool IsDamaged => store.IsDamaged(reference);

        public bool TryReadUnverified(long position, Span<byte> destination) => store.TryReadUnverified(reference, position, destination);

        public void Read(long position, Span<byte> destination)
        {
            // A prefetch can run while the owner releases the part. This extra reference keeps the file during the read, because a missing
            // file would be reported as damage.
            store.Hold([reference]);
            try
            {
                store.Read(reference, position, destination);
            }
            catch (LogFormatException damage)
            {
                throw new IOException(damage.Message, damage);
            }
            catch (IOException failure)
            {
                throw new UncheckedReadException(failure);
            }
            finally
            {
                store.Release([reference]);
            }
        }

        // A read of the whole part must verify its checksum, so only partial reads take this shortcut.
        public bool TryReadCached(long position, Span<byte> destination) =>
            destination.Length < Length && store.Files.TryReadCached(reference.Number, position, destination);

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
            {
                store.Release([reference]);
            }
        }
    }
}
