using System.Security.Cryptography;
using System.Text.Json;
using Wetware.Measuring.Loops;

namespace Wetware.Bench.Measurements;

/// <summary>Keeps the rounds of the finished loads of a long comparison in a file, so that a failure costs only the current load.</summary>
internal sealed class Checkpoint
{
    private readonly string _path;
    private readonly Content _content;

    /// <param name="path">The file, which need not exist.</param>
    /// <param name="conditions">Describes the command, the builds and the host. Rounds from other conditions are not reused.</param>
    /// <exception cref="InvalidDataException">The file is no checkpoint, or has other conditions. It stays as it is.</exception>
    public Checkpoint(string path, string conditions)
    {
        _path = Path.GetFullPath(path);
        _content = File.Exists(_path) ? Read(_path) : new(conditions, [with(StringComparer.Ordinal)]);
        if (_content.Conditions != conditions)
        {
            throw new InvalidDataException($"{_path} is from another command, build or machine; delete it to start again");
        }

        // A path that cannot be written fails before the run.
        Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
        Write();
    }

    /// <summary>Describes the libraries in a folder by their content, so that only a real change of the code outdates a checkpoint.</summary>
    public static string DigestOfBuild(string folder)
    {
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var library in Directory.GetFiles(folder, "*.dll").Order(StringComparer.Ordinal))
        {
            digest.AppendData(File.ReadAllBytes(library));
        }

        return Convert.ToHexStringLower(digest.GetCurrentHash());
    }

    /// <summary>Returns the rounds of a finished load, or null.</summary>
    public SystemRound[]? Find(string load) => _content.Loads.GetValueOrDefault(load);

    public void Save(string load, SystemRound[] rounds)
    {
        _content.Loads.Add(load, rounds);
        Write();
    }

    /// <summary>Deletes the file after a complete run, so that the next run measures all loads.</summary>
    public void Delete() => File.Delete(_path);

    private static Content Read(string path)
    {
        try
        {
            var content = JsonSerializer.Deserialize<Content>(File.ReadAllText(path), JsonSerializerOptions.Strict);
            return content is { Loads: { } loads } && loads.Values.All(IsWhole) ? content : throw new JsonException("a value is missing");
        }
        catch (JsonException failure)
        {
            throw new InvalidDataException($"{path} is not a checkpoint of a benchmark; name another file", failure);
        }
    }

    private static bool IsWhole(SystemRound?[]? rounds) =>
        rounds is not null && Array.TrueForAll(rounds, static one => one is { System: not null, Round: not null });

    private void Write()
    {
        var temporary = _path + ".part";
        File.WriteAllText(temporary, JsonSerializer.Serialize(_content, JsonSerializerOptions.Strict));
        File.Move(temporary, _path, overwrite: true);
    }

    internal sealed record SystemRound(string System, Round Round);

    private sealed record Content(string Conditions, Dictionary<string, SystemRound[]> Loads);
}
