using System.Text;
using System.Text.Json;
using Wetware.Core.Files;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Export;

/// <summary>
/// Writes the results of a crawl to numbered files. Each WARC archive gets a CDXJ index. A checkpoint file says how far the files are
/// complete. A later export cuts off what follows the checkpoint and continues there, so each result is in the files once, wherever the
/// process was killed. Invariant: the bytes that a checkpoint counts are on disk before the checkpoint is.
/// </summary>
internal sealed class FolderSink : IResultSink
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);
    private readonly string _stem;
    private readonly string _extension;
    private readonly long _fileBytes;
    private readonly Func<string, byte[]> _header;
    private readonly FileStream _lock;
    private (FileStream Data, FileStream? Index)? _files;
    private Checkpoint _written;
    private Checkpoint? _saved;
    private long _savedAt;

    /// <param name="stem">The folder and the start of each file's name.</param>
    /// <param name="format">The format.</param>
    /// <param name="source">Describes the crawl and the filters. An export continues only with the same ones.</param>
    /// <param name="fileBytes">Once a file has this many bytes, the next result starts a new file.</param>
    /// <param name="header">Returns the header for a new file, given its name.</param>
    /// <param name="incarnation">
    /// The id of the cluster's history, which a restore or recovery changes; zero if unknown. After such a change, the same offsets stand
    /// for other results.
    /// </param>
    public FolderSink(string stem, ResultFormat format, string source, long fileBytes, Func<string, byte[]> header, ulong incarnation = 0)
    {
        (_stem, _fileBytes, _header) = (Path.GetFullPath(stem), fileBytes, header);
        _extension = format switch
        {
            ResultFormat.Warc => "warc.gz",
            ResultFormat.Jsonl => "jsonl",
            ResultFormat.Csv => "csv",
            _ => "txt",
        };
        DiskSync.CreateFolder(Path.GetDirectoryName(_stem)!, isPrivate: false);
        _lock = new FileStream(
            $"{_stem}.{_extension}.lock",
            FileMode.OpenOrCreate,
            FileAccess.Write,
            FileShare.None,
            0,
            FileOptions.DeleteOnClose
        );
        _ = FileLock.Take(_lock);
        _saved = Load();
        _written = _saved ?? new Checkpoint(source, 0, 0, 0, 0);
        var conflict =
            _written.Source != source ? $"{CheckpointPath} belongs to the export of {_written.Source}"
            : incarnation != 0 && _written.Incarnation != 0 && _written.Incarnation != incarnation
                ? $"the cluster was restored or replaced since the export of {CheckpointPath}"
            : _saved is null && File.Exists(DataPath) ? $"{DataPath} exists, but has no valid checkpoint"
            : LengthOf(DataPath) < _written.DataBytes || LengthOf(IndexPath) < _written.IndexBytes
                ? $"{DataPath} or its index is shorter than the last export left it"
            : null;
        if (conflict is not null)
        {
            _lock.Dispose();
            throw new CommandException($"{conflict}; export to another folder");
        }

        _written = incarnation == 0 ? _written : _written with { Incarnation = incarnation };
    }

    public ulong Next => _written.Next;

    private string CheckpointPath => $"{_stem}.{_extension}.checkpoint";

    private string DataPath => $"{_stem}-{_written.File:D5}.{_extension}";

    private string IndexPath => $"{_stem}-{_written.File:D5}.cdxj";

    public void Write(ulong offset, ReadOnlySpan<byte> bytes, ArchivedResponse? entry = null)
    {
        if (_written.DataBytes >= _fileBytes)
        {
            Finish();
            _written = _written with { File = _written.File + 1, DataBytes = 0, IndexBytes = 0 };
        }

        var (data, index) = _files ??= Open();
        index?.Write(Encoding.UTF8.GetBytes(Warc.IndexLine(entry!, Path.GetFileName(data.Name), data.Position) + "\n"));
        data.Write(bytes);
        _written = _written with { Next = offset + 1, DataBytes = data.Position, IndexBytes = index?.Position ?? 0 };
        if (TimeProvider.System.GetElapsedTime(_savedAt) >= s_interval)
        {
            Flush();
        }
    }

    public void Flush()
    {
        if (_written != _saved)
        {
            Sync(_files?.Data);
            Sync(_files?.Index);
            Replace(CheckpointPath, [JsonSerializer.Serialize(_written)]);
            (_saved, _savedAt) = (_written, TimeProvider.System.GetTimestamp());
        }
    }

    public void Finish()
    {
        var (_, index) = _files ??= Open();
        index?.SetLength(_written.IndexBytes);
        Flush();
        Close();
        if (index is not null)
        {
            // Sorting does not change the file's length, so the checkpoint stays valid.
            Replace(IndexPath, File.ReadLines(IndexPath).Order(StringComparer.Ordinal));
        }
    }

    public void Dispose()
    {
        using (_lock)
        {
            Close();
        }
    }

    private static long LengthOf(string path) => new FileInfo(path) is { Exists: true } file ? file.Length : 0;

    private static FileStream OpenAt(string path, long length)
    {
        var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.Read, 64 << 10);
        file.SetLength(length);
        file.Position = length;
        DiskSync.SyncParent(path);
        return file;
    }

    private static void Sync(FileStream? file)
    {
        if (file is not null)
        {
            DiskSync.Sync(file);
        }
    }

    private static void Replace(string path, IEnumerable<string> lines) =>
        AtomicFile.Write(
            path,
            file =>
            {
                foreach (var line in lines)
                {
                    file.Write(Encoding.UTF8.GetBytes(line + "\n"));
                }
            },
            isPrivate: false
        );

    private Checkpoint? Load()
    {
        try
        {
            return JsonSerializer.Deserialize<Checkpoint>(File.ReadAllBytes(CheckpointPath)) is { DataBytes: >= 0, IndexBytes: >= 0 } saved
                ? saved
                : null;
        }
        catch (Exception failure) when (failure is FileNotFoundException or JsonException)
        {
            return null;
        }
    }

    private (FileStream Data, FileStream? Index) Open()
    {
        Flush();
        var data = OpenAt(DataPath, _written.DataBytes);
        data.Write(_written.DataBytes == 0 ? _header(Path.GetFileName(DataPath)) : []);
        return (data, _extension == "warc.gz" ? OpenAt(IndexPath, _written.IndexBytes) : null);
    }

    private void Close()
    {
        _files?.Index?.Dispose();
        _files?.Data.Dispose();
        _files = null;
    }

    private sealed record Checkpoint(string Source, ulong Next, int File, long DataBytes, long IndexBytes, ulong Incarnation = 0);
}
