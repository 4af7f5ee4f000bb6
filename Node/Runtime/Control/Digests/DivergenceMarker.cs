using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Platform.Storage;

namespace Wetware.Host.Control.Digests;

/// <summary>
/// The file <c>log/diverged</c>, which names a group whose replica differs from the majority and which the next start is allowed to replace
/// with a copy from the other members. The file is in the log's folder, so it disappears when that folder is moved aside for the
/// replacement.
/// </summary>
/// <param name="folder">The data folder.</param>
/// <param name="logger">Logs a failure to change the file.</param>
internal sealed class DivergenceMarker(DataFolder folder, ILogger logger)
{
    private readonly SmallFile _file = new(folder, Path.Combine("log", "diverged"));

    /// <summary>The marked group; null if there is none.</summary>
    public GroupId? Read() => ulong.TryParse(_file.ReadText(), out var group) ? new GroupId(group) : null;

    /// <summary>Writes the marker for a group, or deletes the marker if the group is null.</summary>
    /// <returns>False if the file could not be changed.</returns>
    public bool Write(GroupId? group)
    {
        try
        {
            if (group is { } marked)
            {
                _file.Write($"{marked.Value}");
            }
            else
            {
                _file.Delete();
            }

            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or StorageException)
        {
            Log.MarkerFailed(logger, _file.FullPath, failure.Message);
            return false;
        }
    }
}
