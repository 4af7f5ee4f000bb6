using System.Text;
using Wetware.Client.Identity;

namespace Wetware.Host.Platform.Storage;

/// <summary>A file of the data folder that is read and replaced as a whole. It cannot change after the node has released the folder.</summary>
internal sealed class SmallFile(DataFolder folder, string name)
{
    public string FullPath { get; } = Path.Combine(folder.FullPath, name);

    /// <summary>Returns null if the file does not exist.</summary>
    public byte[]? Read()
    {
        try
        {
            // Unlike File.Exists, this distinguishes a missing file from an inaccessible one.
            return new FileInfo(FullPath).Attributes == (FileAttributes)(-1) ? null : File.ReadAllBytes(FullPath);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Reads the file as UTF-8. Returns null if the file does not exist, or its existence cannot be checked.</summary>
    public string? ReadText() => File.Exists(FullPath) ? File.ReadAllText(FullPath, Encoding.UTF8) : null;

    /// <summary>Replaces the file, atomically and durably.</summary>
    public void Write(string text) => folder.Change(() => PrivateFile.Write(FullPath, text));

    public void Delete() => folder.Change(() => File.Delete(FullPath));
}
