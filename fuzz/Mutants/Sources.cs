namespace Wetware.Fuzz.Mutants;

/// <summary>Finds the sources from which this program was built.</summary>
internal static class Sources
{
    /// <exception cref="MutantException">No folder above the program contains the solution file.</exception>
    public static string Root()
    {
        for (var folder = AppContext.BaseDirectory; folder is not null; folder = Path.GetDirectoryName(folder))
        {
            if (File.Exists(Path.Combine(folder, "Native.sln")))
            {
                return folder;
            }
        }

        throw new MutantException("mutants need the source code, which was not found above " + AppContext.BaseDirectory);
    }
}
