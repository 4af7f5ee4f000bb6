namespace Wetware.Cli.Programs;

/// <summary>The programs that ship with <c>ww</c>, in its folder <c>roms</c>.</summary>
internal static class BundledRoms
{
    /// <summary>The bundled program of that name if the argument has no folder and names no file; otherwise the argument.</summary>
    public static FileInfo Resolve(FileInfo given)
    {
        var bundled = new FileInfo(Path.Combine(AppContext.BaseDirectory, "roms", given.Name));
        if (given.Exists || given.ToString() != given.Name || !bundled.Exists)
        {
            return given;
        }

        // The user may have meant a program of their own in another folder.
        Console.Error.WriteLine($"ww: using the bundled {given.Name}");
        return bundled;
    }
}
