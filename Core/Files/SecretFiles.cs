using System.Text;
using Wetware.Core.Identity;

namespace Wetware.Core.Files;

/// <summary>
/// Finds a cluster's secret: the one that options or variables give, or the automatic one, which is made once for each user of a host.
/// </summary>
internal static class SecretFiles
{
    public const string Variable = "WW_SECRET";
    public const string FileVariable = "WW_SECRET_FILE";

    /// <summary>The name of the automatic secret's file, in the user's folder or in a data folder.</summary>
    public const string Name = "secret";

    /// <summary>The largest file of secrets. A larger one is some other file.</summary>
    private const int BytesMax = 16 << 10;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>The folder of this user's configuration; null if the user has no home.</summary>
    public static string? UserFolder
    {
        get
        {
            var above = Environment.GetEnvironmentVariable("XDG_CONFIG_HOME") is { Length: > 0 } chosen
                ? chosen
                : Environment.GetFolderPath(Environment.SpecialFolder.ApplicationData, Environment.SpecialFolderOption.DoNotVerify);
            return above.Length == 0 ? null : Path.Combine(above, "ww");
        }
    }

    /// <summary>Reads the options <c>Secret</c> and <c>SecretFile</c>, or else their variables. Returns null if none is set.</summary>
    /// <exception cref="WetwareOptionsException">Both are set, or the one that is set gives no valid secret.</exception>
    public static ClusterSecret? FindGiven(string? secret, string? file) =>
        Read(secret, "Secret", file, "SecretFile")
        ?? Read(Environment.GetEnvironmentVariable(Variable), Variable, Environment.GetEnvironmentVariable(FileVariable), FileVariable);

    /// <summary>Reads this user's automatic secret; null if there is none.</summary>
    /// <exception cref="WetwareOptionsException">Its file is damaged, or other users have access to it.</exception>
    public static ClusterSecret? FindOwn() => UserFolder is { } folder ? FindIn(folder) : null;

    /// <summary>Reads this user's automatic secret, and creates it if there is none. Without a writable home, it is in the data folder.</summary>
    /// <exception cref="WetwareOptionsException">Its file is damaged, other users have access to it, or it cannot be created.</exception>
    public static ClusterSecret FindOrCreateOwn(string dataFolder) => FindOrCreate(UserFolder, dataFolder);

    /// <summary>Like <see cref="FindOrCreateOwn"/>, for the given <see cref="UserFolder"/>.</summary>
    public static ClusterSecret FindOrCreate(string? userFolder, string dataFolder)
    {
        string[] folders = userFolder is null ? [dataFolder] : [userFolder, dataFolder];
        var obstacle = "it cannot be read";
        foreach (var folder in folders)
        {
            try
            {
                TryCreate(Path.Combine(folder, Name));
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                obstacle = failure.Message;
            }

            if (FindIn(folder) is { } secret)
            {
                return secret;
            }
        }

        throw new WetwareOptionsException($"no secret can be stored in {string.Join(" or ", folders)}: {obstacle}");
    }

    /// <summary>Reads the automatic secret in a folder; null if there is none that this user may read.</summary>
    /// <exception cref="WetwareOptionsException">Its file is damaged, or other users have access to it.</exception>
    public static ClusterSecret? FindIn(string folder)
    {
        var path = Path.Combine(folder, Name);
        if (!File.Exists(path))
        {
            return null;
        }

        try
        {
            var text = TextFile.Read(path, BytesMax);
            if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & ~(OwnerOnly | UnixFileMode.UserExecute)) != 0)
            {
                throw new WetwareOptionsException(
                    $"other users have access to the secret {path}; delete it to get a new one, or run chmod 600 on it"
                );
            }

            return ClusterSecret.Parse(text, path, isAutomatic: true);
        }
        catch (UnauthorizedAccessException)
        {
            // The folder belongs to another user, as after a change of the user that keeps HOME.
            return null;
        }
        catch (IOException failure)
        {
            throw new WetwareOptionsException(TextFile.Explain(path, failure));
        }
    }

    /// <summary>
    /// Writes a new secret into a file of mode 0600, and creates its folder. Returns false if the file exists. Of several processes that try
    /// at once, one succeeds, and none sees a part of the file.
    /// </summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The file cannot be written.</exception>
    public static bool TryCreate(string path)
    {
        if (Path.Exists(path))
        {
            return false;
        }

        DiskSync.CreateFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
        var draft = $"{path}.{Guid.NewGuid():N}";
        try
        {
            AtomicFile.Write(draft, static file => file.Write(Encoding.ASCII.GetBytes(ClusterSecret.Generate() + "\n")));
            Publish(draft, path);
        }
        catch (IOException) when (Path.Exists(path))
        {
            return false;
        }
        finally
        {
            File.Delete(draft);
        }

        DiskSync.SyncParent(path);
        return true;
    }

    /// <summary>
    /// Gives a file a name that must be free. On Unix, <c>File.Move</c> first looks and then renames, so two nodes could each replace the
    /// other's secret. A link fails instead.
    /// </summary>
    private static void Publish(string draft, string path)
    {
        try
        {
            File.CreateHardLink(path, draft);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException && !Path.Exists(path))
        {
            // The file system has no links.
            File.Move(draft, path);
        }
    }

    private static ClusterSecret? Read(string? secret, string secretName, string? file, string fileName)
    {
        if (secret is not null && file is not null)
        {
            throw new WetwareOptionsException($"{secretName} and {fileName} exclude each other");
        }

        if (secret is not null)
        {
            // A long path would pass for a secret, and is easy to guess.
            return Path.Exists(secret)
                ? throw new WetwareOptionsException($"{secretName} is the path of a file; use {fileName} for that")
                : ClusterSecret.Parse(secret, secretName);
        }

        if (file is null)
        {
            return null;
        }

        if (string.IsNullOrWhiteSpace(file))
        {
            throw new WetwareOptionsException($"{fileName} is empty");
        }

        try
        {
            return ClusterSecret.Parse(TextFile.Read(file, BytesMax), file);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new WetwareOptionsException(
                ClusterSecret.Resembles(file) && !Path.Exists(file)
                    ? $"{fileName} names no file; if its value is the secret itself, use {secretName}"
                    : $"the secret's file {TextFile.Explain(file, failure)}"
            );
        }
    }
}
