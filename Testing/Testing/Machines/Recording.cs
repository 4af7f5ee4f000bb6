using System.IO.Compression;
using System.Text.Json;
using Wetware.Protocol.Machines;

namespace Wetware.Testing.Machines;

/// <summary>The behaviour of one build of a machine, as a file of compressed JSON.</summary>
/// <param name="Format">The version of this format.</param>
/// <param name="HasStableSnapshots">Whether that build saves equal states as equal bytes, so that they can be compared.</param>
/// <param name="Runs">Its scenarios.</param>
internal sealed record Recording(int Format, bool HasStableSnapshots, List<RecordedRun> Runs)
{
    public const int CurrentFormat = 1;

    private static readonly JsonSerializerOptions s_json = new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <exception cref="InvalidDataException">The file is damaged, or is not a recording.</exception>
    public static Recording Read(string path)
    {
        try
        {
            using var file = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
            return JsonSerializer.Deserialize<Recording>(file, s_json) is { Format: CurrentFormat, Runs.Count: > 0 } recording
                ? recording
                : throw new JsonException("it is empty, or from a later release");
        }
        catch (Exception failure) when (failure is JsonException or InvalidDataException)
        {
            throw new InvalidDataException($"{path} is no recording of the simulator: {failure.Message}", failure);
        }
    }

    /// <summary>
    /// Writes the recording atomically. It never replaces an existing file, which may be the only record of a released build.
    /// </summary>
    public void Write(string path)
    {
        var partial = $"{path}.partial";
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        using (var file = new GZipStream(File.Create(partial), CompressionLevel.Optimal))
        {
            JsonSerializer.Serialize(file, this, s_json);
        }

        File.Move(partial, path, overwrite: false);
    }

    /// <summary>
    /// Describes how the given build differs from the recording, in the shortest run that shows a difference; null if no run does.
    /// </summary>
    public string? Compare(MachineRegistration build, bool allowsOtherBytes) =>
        Runs.OrderBy(static run => run.Steps.Length)
            .Select(run =>
            {
                using var instances = new Instances();
                return run.Compare(instances.Track(build), HasStableSnapshots && !allowsOtherBytes);
            })
            .FirstOrDefault(static difference => difference is not null);
}
