namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>What is known about each mutant. Each result is appended to a file at once, so that a run can be resumed.</summary>
internal sealed class Journal
{
    private readonly string _path;
    private readonly Dictionary<(string Id, string Fact), string> _facts = [];

    public Journal(string path, bool resumes)
    {
        _path = path;
        foreach (var line in resumes && File.Exists(path) ? File.ReadAllLines(path) : [])
        {
            if (line.Split('\t') is [var id, var fact, var value])
            {
                _facts[(id, fact)] = value;
            }
        }

        File.WriteAllLines(path, _facts.Select(static known => $"{known.Key.Id}\t{known.Key.Fact}\t{known.Value}"));
    }

    /// <summary>The value of a fact about a mutant; null if it is unknown.</summary>
    public string? Find(Mutation mutant, string fact) => _facts.GetValueOrDefault((mutant.Id, fact));

    public void Add(Mutation mutant, string fact, string value)
    {
        var text = _facts[(mutant.Id, fact)] = value.Replace('\t', ' ');
        File.AppendAllLines(_path, [$"{mutant.Id}\t{fact}\t{text}"]);
    }
}
