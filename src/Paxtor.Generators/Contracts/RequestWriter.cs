using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>Writes the struct that holds the arguments of one method, and the proxy's method that sends it.</summary>
internal sealed class RequestWriter(INamedTypeSymbol contract, IMethodSymbol method, string name, string wireName)
{
    private const string Space = ContractWriter.Space;

    // The names of a request's own members, and of their parameters.
    private static readonly string[] TakenFields =
    [
        "Method",
        "Write",
        "Read",
        "Invoke",
        "InvokeAsync",
        "writer",
        "reader",
        "request",
        "field",
        "target",
        "cancellationToken",
        "Equals",
        "GetHashCode",
        "GetType",
        "ToString",
        "Finalize",
        "MemberwiseClone",
        "ReferenceEquals",
    ];

    private readonly string type = Formats.NotNull(contract);
    private readonly string declaredBy = Formats.NotNull(method.ContainingType);
    private readonly ReturnShape shape = ReturnShape.Of(method)!;
    private readonly Argument[] sent = [.. Arguments(method, name)];
    private readonly IParameterSymbol? token = method.Parameters.FirstOrDefault(static p => KnownTypes.IsToken(p.Type));

    /// <summary>The name of the struct.</summary>
    public string Name => name;

    private string Result => shape.Result is null ? Space + ".Nothing" : Formats.Type(shape.Result);

    /// <summary>It is an explicit implementation, so its name cannot conflict with one of the base class.</summary>
    public string WriteProxyMethod()
    {
        string parameters = string.Join(
            ", ",
            method.Parameters.Select(static p => $"{Formats.Type(p.Type)} {NameOf(p)}")
        );
        string fields = string.Join(", ", sent.Select(static a => $"{a.Field} = {NameOf(a.Parameter)}"));
        string request = sent.Length == 0 ? $"default({name})" : $"new {name} {{ {fields} }}";
        string types = shape.Result is null ? $"{type}, {name}" : $"{type}, {name}, {Result}";
        string send = method.ReturnsVoid
            ? $"Send<{types}>({request})"
            : $"{shape.Kind}Async<{types}>({request}, {(token is null ? "default" : NameOf(token))})";
        return $"""
            {Formats.Type(method.ReturnType)} {declaredBy}.{NameOf(method)}({parameters}) =>
                this.Endpoint.{send}{(shape.IsTask ? ".AsTask()" : "")};
            """;
    }

    public string WriteStruct()
    {
        string result = shape.Kind == MessageKind.Send ? "" : ", " + Result;
        string description = $"{Space}.{shape.Kind}Method<{type}, {name}{result}>";
        string takesToken = Literals.Of(token is not null);
        string types = string.Concat(sent.Select(static a => $", typeof({Formats.ForTypeof(a.Parameter.Type)})"));
        IEnumerable<string> defaults = sent.Where(static a => a.Default is not (null or "default!" or "0" or "false"))
            .Select(static a => $"request.{a.Field} = {a.Default};");
        IEnumerable<string> cases = sent.Select(static a =>
            $"case {a.Position}: request.{a.Field} = reader.Read<{a.Type}>(); break;"
        );
        ulong required = sent.Where(static a => a.Default is null && a.Position < 64)
            .Aggregate(0UL, static (bits, a) => bits | 1UL << a.Position);
        return $$"""
            internal struct {{name}} : {{Space}}.I{{shape.Kind}}Request<{{name}}, {{type}}{{result}}>
            {
                {{CodeText.Lines(1, sent.Select(static a => $"public {a.Type} {a.Field};").Append(""))}}
                public static {{description}} Method { get; } =
                    new {{description}}(Definition.ContractName, {{Literals.Of(wireName)}}, {{takesToken}}{{types}});

                public readonly void Write(ref {{Space}}.PayloadWriter writer)
                {
                    {{CodeText.Lines(2, sent.Select(static a => $"writer.Write({a.Position}, {a.Field});"))}}
                }

                public static {{name}} Read(ref {{Space}}.PayloadReader reader)
                {
                    {{name}} request = default;
                    {{CodeText.Lines(2, defaults)}}
                    while (reader.Next(out int field))
                    {
                        switch (field)
                        {
                            {{CodeText.Lines(4, cases)}}
                            default: reader.Skip(); break;
                        }
                    }

                    {{(required == 0 ? "" : $"reader.Require(0x{required:X}UL);")}}
                    return request;
                }

                {{CodeText.Lines(1, WriteInvoke())}}
            }
            """;
    }

    private string[] WriteInvoke()
    {
        List<string> arguments = [.. sent.Select(static a => a.Field)];
        if (token is not null)
            arguments.Insert(token.Ordinal, "cancellationToken");
        string target = declaredBy == type ? "target" : $"(({declaredBy})target)";
        string call = $"{target}.{NameOf(method)}({string.Join(", ", arguments)})";
        string task =
            "global::System.Threading.Tasks.ValueTask" + (shape.Kind == MessageKind.Send ? "" : $"<{Result}>");
        string head =
            shape.Kind == MessageKind.Stream ? $"{Formats.Type(method.ReturnType)} Invoke" : $"{task} InvokeAsync";
        head = $"public readonly {head}({type} target, global::System.Threading.CancellationToken cancellationToken)";
        string body =
            shape is { Kind: MessageKind.Call, Result: null } ? $"{Result}.From({call})"
            : shape.IsTask ? $"new {task}({call})"
            : call;
        return method.ReturnsVoid
            ? [head, "{", $"    {call};", "    return default;", "}"]
            : [head + " =>", $"    {body};"];
    }

    private static string NameOf(ISymbol symbol) => Formats.Identifier(symbol.Name);

    private static IEnumerable<Argument> Arguments(IMethodSymbol method, string request)
    {
        HashSet<string> fields = new(TakenFields, StringComparer.Ordinal) { request };
        int position = 0;
        foreach (IParameterSymbol parameter in method.Parameters.Where(static p => !KnownTypes.IsToken(p.Type)))
        {
            string field = parameter.Name;
            while (!fields.Add(field))
                field += "Argument";
            yield return new Argument(parameter, Formats.Identifier(field), ++position);
        }
    }

    /// <summary>A parameter that is sent, the field that holds it, and its position among those, from 1.</summary>
    private sealed record Argument(IParameterSymbol Parameter, string Field, int Position)
    {
        public string Type => Formats.Type(Parameter.Type);

        public string? Default => Literals.DefaultOf(Parameter);
    }
}
