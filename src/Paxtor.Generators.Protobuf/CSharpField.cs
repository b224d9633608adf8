namespace Paxtor.Generators.Protobuf;

/// <summary>The C# that declares, reads and writes one field of a message.</summary>
internal sealed class CSharpField
{
    private const string Span = "ReadOnlySpan<byte>";

    private readonly Declaration declared;
    private readonly string name;
    private readonly string type;
    private readonly string read;

    /// <summary>The method of <c>ProtoWriter</c>, and its argument as an expression of <c>value</c>.</summary>
    private readonly (string Method, string Value) write;

    /// <exception cref="FormatException">The type is not supported.</exception>
    public CSharpField(Declaration declared, ProtoFile file)
    {
        this.declared = declared;
        name = CSharpFile.Pascal(declared.Name);
        Declaration? named = file.Types.Find(t => t.Name == declared.Type);
        (string, string) varint = ("UInt64", "(ulong)value");
        (type, read, write) = declared.Type switch
        {
            "bool" => ("bool", "Bool", ("UInt64", "value ? 1UL : 0UL")),
            "int32" => ("int", "Int32", varint),
            "int64" => ("long", "Int64", varint),
            "uint32" => ("uint", "UInt32", varint),
            "uint64" => ("ulong", "UInt64", varint),
            "sint64" => ("long", "SInt64", ("UInt64", "(ulong)((value << 1) ^ (value >> 63))")),
            "fixed64" => ("ulong", "Fixed64", ("Fixed64", "value")),
            "sfixed64" => ("long", "Fixed64", ("Fixed64", "(ulong)value")),
            "string" => ("string", "String", ("String", "value")),
            _ when named?.Keyword == "enum" => (CSharpFile.NameOf(named), "Int32", varint),
            // A message stays bytes until its own type reads it. One of another file is named with its package.
            var other when other == "bytes" || named is not null || other.Contains(".") => (
                Span,
                "Bytes",
                ("Bytes", "value")
            ),
            _ => throw new FormatException($"The type '{declared.Type}' of '{declared.Name}' is not supported."),
        };
        if (IsRepeated && !declared.IsUnpacked && type is not (Span or "string"))
            throw new FormatException($"The numbers of '{declared.Name}' need [packed = false], or the type bytes.");
    }

    public bool IsRepeated => declared.IsRepeated;

    public string Members =>
        $"public const int {name}Field = {declared.Number};\n{CSharpFile.Summary(declared)}"
        + (
            IsRepeated ? $"public RepeatedField {name} => {Variable};\nprivate readonly RepeatedField {Variable};"
            : HasFlag ? $"public {type} {name} {{ get; init; }}\npublic bool Has{name} {{ get; init; }}"
            : declared.IsOptional ? $"public {type}? {name} {{ get; init; }}"
            : type == "string" ? $"[AllowNull] public string {name} {{ get => field ?? \"\"; init; }}"
            : $"public {type} {name} {{ get; init; }}"
        );

    public string Parameter =>
        $"{type}{(type == "string" || (declared.IsOptional && !HasFlag) ? "?" : "")} {Variable} = default";

    public string Assignment => $"{name} = {Variable};";

    public string Case =>
        $"case {declared.Number}: "
        + (
            IsRepeated ? $"{Variable}.Add(reader, field); reader.{(read == "String" ? "Bytes" : read)}();"
            : HasFlag ? $"{name} = reader.Bytes(); Has{name} = true;"
            : $"{name} = ({type})reader.{read}();"
        )
        + " break;";

    public string Write =>
        HasFlag ? $"if (Has{name} || !{name}.IsEmpty) writer.BytesAlways({declared.Number}, {name});"
        : declared.IsOptional
            ? $"{{ if ({name} is {{ }} value) writer.{write.Method}Always({declared.Number}, {write.Value}); }}"
        : $"{{ {type} value = {name}; writer.{write.Method}({declared.Number}, {write.Value}); }}";

    /// <summary>A span cannot be null, so a flag tells an empty value from a missing one.</summary>
    private bool HasFlag => type == Span && (declared.IsOptional || declared.Type != "bytes");

    private string Variable => $"@{char.ToLowerInvariant(name[0])}{name.Remove(0, 1)}";
}
